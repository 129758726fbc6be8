// Pure functions that find warnings. A warning is program behaviour under a fault that breaks no
// guarantee, but that an operator would notice.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/programs/application/findings/diagnosis.h"
#include "harness/programs/application/kafka/explanation.h"

namespace faultline::harness {

struct WarningInfo {
  Warning warning;
  std::string_view rule;     // The rule of the finding, if the warning counts as a failure.
  std::string_view meaning;  // A sentence that explains the warning to the user.
};
/// Returns the descriptions in the order of the Warning enum.
std::span<const WarningInfo> warning_infos();

/// Returns the id of the metric that reports this warning in a run.
std::string metric_id_of(Warning warning);

/// By default, the only warning that fails a run is output from aborted input, and only if the
/// guarantee is not at-least-once.
bool is_failure(const Program& program, Warning warning);

struct FoundWarning {
  Warning warning;
  std::string impact;  // "the program crashed 2 times"
  Explanation cause{};
};
/// Returns at most one warning of each kind.
std::vector<FoundWarning> find_warnings(const ProgramEvidence& evidence);

/// A record that a process sent but never received an acknowledgement for.
struct FailedSend {
  const Exchange* exchange;  // The last attempt to send the record.
  const ProducedBatch* batch;
  const checkers::OutputRecord* record;
};
std::vector<FailedSend> unacknowledged_sends(const Observation& seen);

}  // namespace faultline::harness
