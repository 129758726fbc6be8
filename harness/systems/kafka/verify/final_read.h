// The final read of a verification. It writes one more record to each partition with acks=all, and
// then reads the partition from its beginning through that record.
//
// The write proves that the read has reached the true end. Otherwise records could be hidden by a
// deposed leader, a lagging high watermark or an open transaction. The checkers would then report
// them as lost, or would not look for them.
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
