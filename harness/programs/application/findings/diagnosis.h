// Checks a program's output, and explains in the program's own terms how a difference arose.
//
// The verdict depends only on the output. The explanation comes from the network traffic: who
// fetched, sent and committed the first wrong record. The variant of the finding is the known
// mistake that fits that explanation (mistakes.h).
#pragma once

#include <span>
#include <string>

#include "harness/programs/application/completion.h"
#include "harness/programs/application/observation.h"
#include "harness/run/run.h"

namespace faultline::harness {

namespace program_rules {
inline constexpr std::string_view not_run = "program-not-run";
inline constexpr std::string_view stalled = "program-stalled";
inline constexpr std::string_view lost = "output-lost";
inline constexpr std::string_view wrong_value = "output-wrong-value";
inline constexpr std::string_view duplicated = "output-duplicated";
inline constexpr std::string_view unexpected = "output-unexpected";
inline constexpr std::string_view reordered = "output-reordered";
inline constexpr std::string_view assertion_failed = "assertion-failed";
// These are the rules of the warnings.
inline constexpr std::string_view crashed = "program-crashed";
inline constexpr std::string_view rewound = "offset-rewound";
inline constexpr std::string_view standstill = "program-standstill";
inline constexpr std::string_view hung = "program-hung";
inline constexpr std::string_view commits_stopped = "commits-stopped";
inline constexpr std::string_view send_failed = "send-failed";
inline constexpr std::string_view from_aborted = "output-from-aborted";

inline constexpr checkers::RuleSet runs{"runs of a program", {not_run, stalled, assertion_failed}};
inline constexpr checkers::RuleSet output{"records expected from a program",
                                          {lost, wrong_value, duplicated, unexpected, reordered}};

std::span<const checkers::Rule> all();
}  // namespace program_rules

/// The id of a run's counter, which is 1 if find_unavoidable_standstill() explains why the program
/// has stopped.
inline constexpr std::string_view unavoidable_standstill_metric = "unavoidable_standstills";

/// With several applications, a counter's id is this prefix followed by the name of the application
/// that failed.
inline constexpr std::string_view failed_application_prefix = "failed_application:";

struct ProgramEvidence {
  const Program& program;
  const Observation& seen;
  const Observation& baseline;
  WaitLimits limits{};
  bool has_stalled = false;  // The program stalled until the end of the run.
  bool has_consumed_input = false;
  Time last_progress{};
  Time healed_at{};
  Time settled_at{};

  /// Returns whether the program stalled, either until the end of the run or for at least
  /// `limits.stall`. A standstill that no program could avoid does not count.
  bool is_stall() const;
};

/// Returns text such as "the program made no progress for 390 s, although the cluster could serve".
std::string standstill_text(const Standstill& standstill);

checkers::OutputDifference difference_of(const Program& program, const Observation& seen,
                                         const Observation& baseline);

/// Reports the findings of the first application that has any, because later applications only pass
/// its failure on. Also fills in the operations and the counters of the run's result.
void check_applications(Run& run, std::span<const ProgramEvidence> applications);

}  // namespace faultline::harness
