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
  std::string node;     // "broker-1"; empty: no single one
  std::string subject;  // "orders-0"; empty: no single one
  std::string text;     // "broker-1 lost power with 161 records of orders-0 unsynced"
  std::string id{};     // the kind of its event, or the rule that is broken
};

/// So many of so many runs showed the same harm.
struct Odds {
  std::uint32_t failed = 0;
  std::uint32_t runs = 0;
};

/// What came of leaving one part of the scenario out.
struct PartExperiment {
  enum class Need : std::uint8_t {
    necessary,  // no run fails without it, and so many fail with it that this is not chance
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
  Odds as_planned;  // the remaining faults strike
  Odds calm;        // no further fault begins
};

/// Between these two instants the odds of a calm branch rise most.
struct Decision {
  Duration from{};
  Duration until{};
};

struct Explanation {
  std::string rule;
  std::vector<Cause> chain;           // in the order of time; the last is the violation
  std::string remedy;                 // the usual one, if the failure looks like a known mistake
  std::vector<PartExperiment> parts;  // empty if there was no time for experiments
  Odds whole;                         // of the scenario with all its parts, under fresh random streams
  std::vector<Outlook> curve;         // in the order of time; empty likewise
  std::optional<Decision> decided;
  std::uint64_t runs = 0;  // that the experiments took
  bool complete = false;   // else time ran out
};

}  // namespace faultline::reports
