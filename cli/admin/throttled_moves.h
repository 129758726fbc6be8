// Moves replicas using Kafka's own requests and settings (KIP-73, KIP-455), so that it works on any
// cluster.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "broker/admin/membership.h"
#include "broker/client/admin/move_plan.h"
#include "cli/admin/admin_command.h"

namespace faultline::cli {

/// The size in bytes of the largest replica of each partition.
using PartitionSizes = std::map<TopicPartition, std::int64_t>;

struct PlannedMoves {
  client::ClusterLayout layout;  // The layout before the reassignments.
  client::Assignment targets;
  PartitionSizes sizes;

  /// Returns the brokers that get a new replica of the partition.
  std::vector<std::int32_t> added(const TopicPartition& partition) const;
  std::int64_t bytes_to_copy(const TopicPartition& partition) const;
};

/// Asks each broker for its partition sizes. A broker that does not respond is skipped.
PartitionSizes describe_sizes(const Administration& cluster, const std::set<std::int32_t>& brokers);

/// Throttles each broker to `bytes_per_second` (0: no limit), reassigns the partitions in batches,
/// elects their preferred leaders, and removes the throttles. Prints the progress on stderr. After
/// an error, running reassignments continue and stay throttled.
client::ClientResult<> carry_out(const Administration& cluster, const PlannedMoves& moves,
                                 std::int64_t bytes_per_second);

/// Waits until no reassignment is in progress, and removes the throttles of all brokers and topics.
client::ClientResult<> finish_moves(const Administration& cluster);

/// Formats a size, for example as "1.5 GB".
std::string size_in_words(std::int64_t bytes);

}  // namespace faultline::cli
