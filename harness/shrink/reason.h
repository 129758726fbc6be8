// The reason of a failure: what two runs must have in common to fail in the same way.
//
// A rule can be broken in several ways: "no-progress" is a replica that never gets back in sync, and also a partition that takes
// no write. A checker has one sentence for each way, so the words of a finding, without its numbers and names, tell them apart.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "checkers/verdict.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// What a run fails by, besides the names of findings.
namespace failure {
inline constexpr std::string_view crash = "crash";
/// Two runs of one seed differ.
inline constexpr std::string_view not_deterministic = "not-deterministic";
/// The predicate of a property test is false (harness/property/check.h).
inline constexpr std::string_view predicate = "predicate";
}  // namespace failure

/// "no-progress: after everything had healed has of replicas in sync".
std::string reason_of(const checkers::Finding& finding);

/// What shrinking and explaining ask of a run.
struct RunOutcome {
  std::vector<std::string> failed{};   // rules, causes before their consequences, each once
  std::uint64_t hash = 0;              // of all that happened
  std::vector<std::string> reasons{};  // of its findings, each once
  std::string crash{};                 // how its process died; then there is no other rule
  checkers::Harm harm{};

  bool has(std::string_view rule) const;
};
RunOutcome outcome_of(const harness::RunResult& result);
RunOutcome outcome_of_trial(const harness::Scenario& scenario, std::uint64_t seed);
RunOutcome outcome_of_crash(std::string how);

/// For the way from a worker to its parent; without the hash.
std::string to_lines(const RunOutcome& outcome);
RunOutcome outcome_from_lines(const std::string& lines);

/// One failure of one run.
struct Signature {
  std::string rule;
  RunOutcome first;

  /// Whether `other` breaks the rule for the same reason, and as a consequence of nothing that the first run did not show.
  bool matches(const RunOutcome& other) const;
};

/// `wanted` names the rule. If it is empty, the function prefers findings that `expect` does not name: the first loss, or else the
/// first finding. Without such findings it takes the rule that `expect` names. Errors: not_found.
Result<Signature> signature_of(const RunOutcome& outcome, const harness::Expect& expect, const std::string& wanted);

}  // namespace faultline::harness
