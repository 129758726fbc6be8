// The timeline of a partition's transactions. It matches the batches that the leaders appended with
// the outcomes that the clients received.
#pragma once

#include <cstddef>
#include <optional>

#include "checkers/verdict.h"
#include "reports/html/diagram.h"

namespace faultline::reports {

/// Completes `observed`, which already has its partition, batches and leader offsets. Adds the
/// offset of the finding, the senders of the batches and the reads of the witness. `at` is the time
/// of the finding. If the finding names no record, its offset is the last stable offset at that
/// time.
/// Returns: an empty timeline if the finding is not about a transaction in that partition.
TransactionTimeline transaction_timeline(TransactionTimeline observed,
                                         const checkers::LogHistory& history,
                                         const checkers::Finding& finding, Time at);

/// Returns the index of the commit or abort marker for batch `index`, or nullopt if there is none.
std::optional<std::size_t> marker_of(const TransactionTimeline& timeline, std::size_t index);

/// Returns the leader's offsets at `at`, or nullptr before the first leader.
const LeaderOffsets* leader_at(const TransactionTimeline& timeline, Time at);

}  // namespace faultline::reports
