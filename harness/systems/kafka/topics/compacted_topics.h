// What a run does differently for compacted topics: the promises that it gives to the checker, and
// how it compares their replicas.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/protocol/record_batch.h"
#include "checkers/invariants/compaction_invariants.h"
#include "checkers/log/check_log.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline {
class PartitionLog;
}

namespace faultline::harness {

/// Adds the policy of each compacted partition of the scenario.
void promise_compaction(RunState& state, checkers::LogPromises& promises);

/// Requires: `batches` holds all batches of `log`.
checkers::CompactedReplica compacted_replica(std::int32_t node, const PartitionLog& log,
                                             const std::vector<protocol::BatchView>& batches);

/// Removes from `records` the offsets that compaction has removed from `replica`. A separate check
/// by key decides whether compaction was correct.
void leave_out_removed(std::vector<checkers::RecordAt>& records,
                       const checkers::CompactedReplica& replica);

}  // namespace faultline::harness
