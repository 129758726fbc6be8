// The story of the transactions in a partition: what the leaders appended, joined with what the clients were told.
#pragma once

#include <cstddef>
#include <optional>

#include "checkers/verdict.h"
#include "reports/page/diagram.h"

namespace faultline::reports {

/// Returns: `observed`, which has its partition, batches and offsets of leaders, with the offset of the finding, the senders of
/// the batches and the reads of the witness. An empty story if the finding is not about a transaction in that partition.
/// `at`: when the finding was made. If the finding names no record, its offset is the last stable offset of that time.
TransactionStory transaction_story(TransactionStory observed, const checkers::LogHistory& history,
                                   const checkers::Finding& finding, Time at);

/// The place of the marker that ended the transaction of the batch at `place`; nothing if there is none.
std::optional<std::size_t> marker_of(const TransactionStory& story, std::size_t place);

/// The offsets of the leader at `at`; nullptr before the first leader.
const LeaderOffsets* leader_at(const TransactionStory& story, Time at);

}  // namespace faultline::reports
