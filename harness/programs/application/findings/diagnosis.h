// Judges a program's output, and says in the program's own terms how a difference came about.
//
// The verdict rests on the output alone. The story is read from the wire: who fetched, sent and committed the first record that
// is wrong. The variant of the finding is the known mistake that fits that story (mistakes.h).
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
inline constexpr checkers::RuleSet output{"records that a program owed", {lost, wrong_value, duplicated, unexpected, reordered}};

std::span<const checkers::Rule> all();
}  // namespace program_rules

/// The id of a run's figure, which is 1 if find_unavoidable_standstill() explains why the program has stopped.
inline constexpr std::string_view unavoidable_standstill_figure = "unavoidable_standstills";

/// Among several applications, the name of the one that has failed follows this in the id of a figure.
inline constexpr std::string_view failed_application_prefix = "failed_application:";

struct ProgramEvidence {
  const Program& program;
  const Observation& seen;
  const Observation& baseline;
  WaitLimits limits{};
  bool has_stalled = false;  // until the end of the run
  bool has_consumed_input = false;
  Time last_progress{};
  Time healed_at{};
  Time settled_at{};

  /// A standstill of that length is a stall even if the program has gone on in the end. One that no program can avoid is none.
  bool is_stall() const;
};

/// "the program made no progress for 390 s, although the cluster could serve".
std::string standstill_text(const Standstill& standstill);

checkers::OutputDifference difference_of(const Program& program, const Observation& seen, const Observation& baseline);

/// Reports the findings of the first application that has any, because those after it only pass its failure on. It also fills the
/// operations and the figures of the run's result.
void check_applications(Run& run, std::span<const ProgramEvidence> applications);

}  // namespace faultline::harness
