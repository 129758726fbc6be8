// FailureId says which failure a run has shown. It has no count, time, line or sentence, so other
// faults and a harmless change of the program give the same one. Pure.
//
// The reference is docs/guides/applications/ci.md.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace faultline::harness {

/// The `history` of wrong records that were too many to follow.
inline constexpr const char* unexamined_history = "not-examined";

struct FailureId {
  std::string rule{};
  std::string service{};  // Empty if the test has only one.
  std::string check{};
  std::string assertion{};

  // At most one of these three is set.
  std::string mistake{};
  std::string threads{};  // The signature of a stall's thread dump.
  std::string history{};  // A row of the table of causes that names no mistake.

  std::string output{};
  std::set<std::string> faults{};  // The kinds that were injected. They count only without a cause.
  std::size_t group = 0;           // Its index in AppFinding::groups. It is never compared.

  bool has_cause() const { return !mistake.empty() || !threads.empty() || !assertion.empty(); }
};

/// One [[accept]] table of faultline.toml.
struct AcceptedFailure {
  std::string reason;
  std::vector<FailureId> ids;  // One for each of its outputs and faults.
  std::string place{};         // "faultline.toml:12"
};

bool has_same_symptom(const FailureId& one, const FailureId& other);
/// Returns whether the two differ at most in their outputs and faults.
bool has_same_cause(const FailureId& one, const FailureId& other);
/// Returns whether one report is enough for both, as for one mistake with two symptoms.
bool is_same_failure(const FailureId& one, const FailureId& other);
/// Returns a text for the failure. Two ids with the same text are the same failure.
std::string failure_key(const FailureId& id);
/// Returns whether accepting `known` accepts `seen`. An empty output of `known` stands for all.
bool covers(const FailureId& known, const FailureId& seen);

/// Adds `id` unless it is covered, and removes those that it covers.
void add_failure_id(std::vector<FailureId>& ids, const FailureId& id);

/// Returns a text such as "output-lost in billing (dual-write)".
std::string failure_name(const FailureId& id);

}  // namespace faultline::harness
