// The reason of a failure: what two runs must have in common to fail in the same way.
//
// A rule can be broken in several ways: "no-progress" is a replica that never gets back in sync, and also a partition that takes
// no write. The variant of a finding tells them apart. Its sentence plays no part.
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

struct Reason {
  std::string rule;
  std::string variant;

  bool operator==(const Reason&) const = default;
};

/// What shrinking and explaining ask of a run.
struct RunOutcome {
  std::vector<std::string> failed{};  // rules, causes before their consequences, each once
  std::uint64_t hash = 0;             // of all that happened
  std::vector<Reason> reasons{};      // of its findings, each once
  std::string crash{};                // how its process died; then there is no other rule
  checkers::Harm harm{};

  bool has(std::string_view rule) const;
};
RunOutcome outcome_of(const harness::RunResult& result);
RunOutcome outcome_of_run(const harness::Scenario& scenario, std::uint64_t seed);
RunOutcome outcome_of_crash(std::string how);

/// One failure of one run.
struct Signature {
  std::string rule;
  RunOutcome first;

  /// Whether `other` breaks the rule for the same reason, and as a consequence of nothing that the first run did not show.
  bool matches(const RunOutcome& other) const;
  /// Whether `other` does the same harm, by whatever way. All rules that say that records are gone are one harm, because it
  /// depends on the readers which of them shows a loss.
  bool same_harm(const RunOutcome& other) const;

 private:
  bool same_reason(const RunOutcome& other) const;
};

/// `wanted` names the rule. If it is empty, the function prefers findings that `expect` does not name: the first loss, or else
/// the first finding. Without such findings it takes the rule that `expect` names. Errors: not_found.
Result<Signature> signature_of(const RunOutcome& outcome, const harness::Expect& expect, const std::string& wanted);

}  // namespace faultline::harness
