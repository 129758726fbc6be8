// The final read of a verification: it writes one more record to each partition with acks=all, and
// then reads the partition from its beginning to an end that lies beyond that record.
//
// The write proves that the end is the true one. Without it a deposed leader, a high watermark that
// waits for replicas, or an open transaction could hide records, and the checkers would call them
// lost or would not look for them.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/kafka/verify/recording.h"

namespace faultline::harness::verify {

struct FinalRead {
  std::vector<TopicPartition> unread{};   // The partitions that were not read to their end.
  std::string last_error{};               // The last error from an unread partition.
  std::vector<TopicPartition> trimmed{};  // The partitions that no longer begin at offset 0.
};

/// Suspends. Tries until Plan::wait_max has passed, or the fiber is cancelled. Requires: all other
/// clients have returned.
FinalRead read_to_end(Recording& recording, std::vector<TopicPartition> partitions);

}  // namespace faultline::harness::verify
