// Reads a compacted log for the comparison of replicas, which compact at different times.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/log/partition_log.h"
#include "broker/protocol/record_batch.h"
#include "checkers/invariants/compaction_invariants.h"
#include "checkers/invariants/log_invariants.h"

namespace faultline::harness {

/// Requires: `batches` holds all batches of `log`.
checkers::CompactedReplica compacted_replica(std::int32_t node, const PartitionLog& log,
                                             const std::vector<protocol::BatchView>& batches);

/// Removes from `records` the offsets that compaction has removed from `replica`. A separate check
/// by key decides whether compaction was correct.
void leave_out_removed(std::vector<checkers::RecordAt>& records,
                       const checkers::CompactedReplica& replica);

}  // namespace faultline::harness
