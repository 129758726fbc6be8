// Looks up a partition's earliest offset, its latest offset, or the offset for a timestamp
// (ListOffsets). The consumer's seek and the admin tools use this.
#pragma once

#include <cstdint>
#include <map>

#include "broker/client/cluster.h"
#include "broker/client/error.h"
#include "broker/client/record.h"

namespace faultline::client {

enum class Isolation : std::int8_t { read_uncommitted = 0, read_committed = 1 };

/// Special values that can be requested instead of a timestamp.
inline constexpr std::int64_t latest_offset = -1;
inline constexpr std::int64_t earliest_offset = -2;
inline constexpr std::int64_t max_timestamp_offset = -3;

struct FoundOffset {
  std::int64_t offset = -1;  // The offset is -1 if no record is at or after the timestamp.
  std::int64_t timestamp_ms = -1;
  std::int32_t leader_epoch = -1;
};

/// Returns, for each partition, the offset of the first record at or after its timestamp
/// (milliseconds), or the offset that one of the constants above selects.
///
/// Suspends. Queries all leaders concurrently, and retries transient errors until the deadline.
/// Errors: cancelled. Each partition also has its own error in the result.
ClientResult<std::map<TopicPartition, ClientResult<FoundOffset>>> list_offsets(
    Cluster& cluster, const std::map<TopicPartition, std::int64_t>& wanted, Isolation isolation,
    Time deadline);

}  // namespace faultline::client
