// Defines when two runs count as failing in the same way.
//
// A rule can be broken in several ways. For example, "no-progress" covers both a replica that never
// gets back in sync and a partition that accepts no writes. The variant of a finding tells them
// apart. The finding's sentence is ignored.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "checkers/verdict.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// The ways in which a run can fail, in addition to the names of findings.
namespace failure {
inline constexpr std::string_view crash = "crash";
/// This failure means that two runs with the same seed differ.
inline constexpr std::string_view not_deterministic = "not-deterministic";
/// The predicate of a property test is false (harness/property/check.h).
inline constexpr std::string_view predicate = "predicate";
}  // namespace failure

struct Reason {
  std::string rule;
  std::string variant;

  bool operator==(const Reason&) const = default;
};

/// The facts about a run that shrinking and explaining need.
struct RunOutcome {
  /// The broken rules, each listed once, with causes before their consequences.
  std::vector<std::string> failed{};
  std::uint64_t hash = 0;         // A hash of everything that happened.
  std::vector<Reason> reasons{};  // The reasons of the run's findings, each listed once.
  std::string crash{};  // How the run's process died. After a crash, no other rule is listed.
  checkers::Impact impact{};
  /// The faults that have an id and were never injected, as indices into the scenario's faults.
  /// Only outcome_of_run() sets it.
  std::vector<std::size_t> unfired{};
  /// The threads that each fault has made late, or an empty string. It is set like `unfired`.
  std::vector<std::string> threads{};
  bool has_failed_check = false;  // See RunResult.

  bool has(std::string_view rule) const;
};
RunOutcome outcome_of(const harness::RunResult& result);
RunOutcome outcome_of_run(const harness::Scenario& scenario, std::uint64_t seed);
RunOutcome outcome_of_crash(std::string how);

/// Identifies the failure to preserve: a broken rule, and the outcome of the original run.
struct Signature {
  std::string rule;
  RunOutcome first;

  /// Returns whether `other` breaks the rule for the same reason. The first rule that `other`
  /// breaks must also be broken in the original run.
  bool matches(const RunOutcome& other) const;
  /// Returns whether `other` has the same impact, whatever the cause. All rules about lost records
  /// count as one impact, because the rule that detects a loss depends on what the consumers read.
  bool same_impact(const RunOutcome& other) const;

 private:
  bool same_reason(const RunOutcome& other) const;
};

/// Returns the signature for the rule `wanted`. If `wanted` is empty, chooses the first unexpected
/// data loss, or else the first unexpected finding, or else the rule in `expect`. Errors:
/// not_found.
Result<Signature> signature_of(const RunOutcome& outcome, const harness::Expect& expect,
                               const std::string& wanted);

}  // namespace faultline::harness
