// Explanation: describes as plain data why a run failed. harness/why/investigate.h produces an
// Explanation, and reports show it as text, as JSON or on a page.
//
// All times count from the start of the workload of the run that was explained.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace faultline::reports {

/// One link of a causal chain.
struct Cause {
  enum class Kind : std::uint8_t { fault, reaction, violation };

  Kind kind = Kind::reaction;
  Duration at{};
  std::string node;     // A name such as "broker-1". It is empty if no single node is concerned.
  std::string subject;  // A name such as "orders-0". It is empty if there is no single subject.
  std::string text;     // "broker-1 lost power with 161 records of orders-0 unsynced"
  std::string id{};     // The kind of the event, or the name of the violated rule.
  /// The step put data or a guarantee at risk, or is an operation that shows the violation. A
  /// shortened chain keeps it.
  bool is_damage = false;
  /// The failure needs this step, or the user has ordered it. A shortened chain keeps it.
  bool is_needed = false;
  /// How many acknowledged records this step has lost, and when the first of them was sent.
  std::uint64_t records_lost = 0;
  Duration lost_since{};
};

/// The `Cause::id` of the first error that a program received after a fault.
inline constexpr std::string_view first_error_id = "program.first_error";

/// `failed` out of `runs` runs showed the same impact.
struct Odds {
  std::uint32_t failed = 0;
  std::uint32_t runs = 0;
};

/// The result of leaving out one part of the scenario.
struct PartExperiment {
  enum class Need : std::uint8_t {
    necessary,  // No run fails without this part, and enough runs fail with it to rule out chance.
    // Runs fail without this part, but this part and the parts in `others` are necessary as a
    // group.
    either,
    needless,  // At least one run fails without this part.
    unknown,  // No run fails without this part, but too few runs fail with it to conclude anything.
  };

  std::string part;  // "power loss of broker-1 at 5.3 s", "min.insync.replicas=1"
  Need need = Need::unknown;
  Odds without;
  std::vector<std::string> others;
  std::string fault_id;  // The id of the fault, if the part is a fault.
};

/// The failure rates of runs that branch off the original run at one instant, each with fresh
/// random streams.
struct Outlook {
  Duration at{};
  Odds as_planned;  // The odds of failure if the remaining faults are injected.
  Odds fault_free;  // The odds of failure if no further fault begins.
};

/// The interval in which the failure rate of fault-free branches rises most.
struct Decision {
  Duration from{};
  Duration until{};
};

/// What happened to one record of a program, in the baseline and in the failing run.
struct RecordHistory {
  std::string subject;  // "record 7 of orders-0"
  std::vector<std::string> baseline;
  std::vector<std::string> run;
  /// An index into both lists. It is beyond their ends if they do not differ.
  std::uint32_t first_difference = 0;
};

/// One arrow of a sequence diagram, or a note if `to` is empty.
struct SequenceStep {
  Duration at{};
  std::string from;
  std::string to;
  std::string label;      // "INSERT orders"
  std::string content{};  // The request with its values.
  std::string problem{};  // "no response". It is empty if all went as usual.
};

/// The steps of one entity, such as an order, through all services and servers.
struct Sequence {
  std::string title;
  std::vector<SequenceStep> steps{};
};

struct StackFrame {
  std::string file;
  std::uint32_t line = 0;
  std::string function;
  std::string source{};  // The text of that line, if the frame is in the user's own code.
  bool is_own = false;
};

/// Where a program was when it sent the request that decided a failure.
struct StackTrace {
  std::string heading;  // This sentence says what the frames show, or why there are none.
  std::vector<StackFrame> frames{};  // The innermost frame comes first.
};

/// The wrong records of a program that have one cause.
struct CauseGroup {
  std::uint64_t records = 0;  // It is 0 if the failure is not about records.
  std::string symptom{};      // "lost"
  std::string cause{};        // That of its first record, like the history and the lines.
  std::string mistake{};      // The id of the fix.
  std::string fix{};
  std::optional<RecordHistory> history{};
  std::optional<StackTrace> stack{};
  std::optional<StackTrace> setting{};
  std::vector<StackTrace> threads{};
  std::string stall_signature{};  // A short text that tells one stall from another, or is empty.
};

struct Explanation {
  std::string rule;
  std::vector<Cause> chain;  // The causes in chronological order. The last entry is the violation.
  std::string fix;           // The usual fix, if the failure looks like a known mistake.
  std::optional<RecordHistory> history;
  std::vector<Sequence> sequences;  // The entity that breaks a check, and one that does not.
  std::optional<StackTrace> stack;
  /// If a setting is the cause: the lines of the project that have it, each without a function.
  std::optional<StackTrace> setting;
  /// Only a stall has these: the threads that differ from the baseline's, or why there is no dump.
  std::vector<StackTrace> threads;
  /// Only a program's failure has these. The members above describe the first one.
  std::vector<CauseGroup> groups;
  std::vector<PartExperiment> parts;  // The list is empty if there was no time for experiments.
  Odds whole;  // The failure rate of the complete scenario, under fresh random streams.
  std::vector<Outlook> curve;  // Sorted by time. Empty if there was no time for experiments.
  std::optional<Decision> decided;
  std::uint64_t runs = 0;  // The number of runs that the experiments took.
  bool complete = false;   // This is false if time ran out.
};

}  // namespace faultline::reports
