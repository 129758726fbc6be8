// Explanation: why a run failed, as plain data. harness/why/investigate.h finds it out; text, JSON and the page of a report show
// it.
//
// All times count from the start of the workload of the run that was explained.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace faultline::reports {

/// One link of a causal chain.
struct Cause {
  enum class Kind : std::uint8_t { fault, reaction, violation };

  Kind kind = Kind::reaction;
  Duration at{};
  std::string node;     // "broker-1"; empty if no single node is concerned
  std::string subject;  // "orders-0"; empty if there is no single subject
  std::string text;     // "broker-1 lost power with 161 records of orders-0 unsynced"
  std::string id{};     // the kind of its event, or the rule that is broken
};

/// `failed` out of `runs` runs showed the same impact.
struct Odds {
  std::uint32_t failed = 0;
  std::uint32_t runs = 0;
};

/// The result of leaving out one part of the scenario.
struct PartExperiment {
  enum class Need : std::uint8_t {
    necessary,  // no run fails without it, and enough runs fail with it to rule out chance
    either,     // runs fail without it, but the parts in `others` and this one are necessary as a group
    needless,   // a run fails without it
    unknown,    // no run fails without it, and too few fail with it to conclude anything
  };

  std::string part;  // "power loss of broker-1 at 5.3 s", "min.insync.replicas=1"
  Need need = Need::unknown;
  Odds without;
  std::vector<std::string> others;
  std::string fault_id;  // if the part is a fault
};

/// The branches of the run from one instant on, each with fresh random streams.
struct Outlook {
  Duration at{};
  Odds as_planned;  // the remaining faults are injected
  Odds calm;        // no further fault begins
};

/// The interval in which the failure rate of fault-free branches rises most.
struct Decision {
  Duration from{};
  Duration until{};
};

struct Explanation {
  std::string rule;
  std::vector<Cause> chain;           // in the order of time; the last is the violation
  std::string remedy;                 // the usual fix, if the failure looks like a known mistake
  std::vector<PartExperiment> parts;  // empty if there was no time for experiments
  Odds whole;                         // The failure rate of the complete scenario, under fresh random streams.
  std::vector<Outlook> curve;         // Sorted by time. Empty if there was no time for experiments.
  std::optional<Decision> decided;
  std::uint64_t runs = 0;  // how many runs the experiments took
  bool complete = false;   // false if time ran out
};

}  // namespace faultline::reports
