// Judges a program's output, and says in the program's own terms how a difference came about.
//
// The verdict rests on the output alone. The story is read from the wire: who fetched, sent and committed the first record that
// is wrong. The variant of the finding is the known mistake that fits that story (mistakes.h).
#pragma once

#include <span>
#include <string>

#include "harness/run/run.h"
#include "harness/systems/kafka/programs/observation.h"

namespace faultline::harness {

namespace program_rules {
inline constexpr std::string_view not_run = "program-not-run";
inline constexpr std::string_view stalled = "program-stalled";
inline constexpr std::string_view lost = "output-lost";
inline constexpr std::string_view wrong_value = "output-wrong-value";
inline constexpr std::string_view duplicated = "output-duplicated";
inline constexpr std::string_view unexpected = "output-unexpected";
inline constexpr std::string_view reordered = "output-reordered";

inline constexpr checkers::RuleSet runs{"runs of a program", {not_run, stalled}};
inline constexpr checkers::RuleSet output{"records that a program owed", {lost, wrong_value, duplicated, unexpected, reordered}};

std::span<const checkers::Rule> all();
}  // namespace program_rules

struct ProgramEvidence {
  const Program& program;
  const Observation& seen;
  const Observation& oracle;
  bool has_caught_up = false;
  Time healed_at{};
  Time settled_at{};
};

checkers::OutputDifference difference_of(const Program& program, const Observation& seen, const Observation& oracle);

/// Reports the findings, and fills the operations and the figures of the run's result.
void judge_program(Run& run, const ProgramEvidence& evidence);

/// "'out'", "standard output".
std::string destination_of(const Program& program);

}  // namespace faultline::harness
