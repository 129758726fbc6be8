// The settings of a member of a consumer group, and the value types that the member's components
// exchange.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "base/topic_partition.h"

namespace faultline::client {

enum class GroupProtocol : std::uint8_t {
  /// At each rebalance, all members give up all partitions, and the group's leader assigns them
  /// again.
  classic,
  /// Members use the classic requests, but give up only the partitions that move (KIP-429).
  cooperative,
  consumer,  // The coordinator assigns partitions to each member separately (KIP-848).
};

/// What a member does while its group has no coordinator. The last two imitate other clients, for
/// the simulator's profiles.
enum class WithoutCoordinator : std::uint8_t {
  reads_on,
  /// The Java client validates a position after a change of the leader (KIP-320) only while it
  /// knows its coordinator.
  follows_no_new_leader,
  /// librdkafka gives up its partitions and its member id if no heartbeat response arrives for
  /// session.timeout.ms.
  ends_session,
};

struct GroupConfig {
  std::string group_id;  // group.id
  /// A member with a group.instance.id keeps its partitions across a restart (KIP-345).
  std::optional<std::string> instance_id;
  GroupProtocol protocol = GroupProtocol::classic;  // group.protocol, partition.assignment.strategy
  std::vector<std::string> topics;
  /// The time that the group waits for this member to give up partitions (max.poll.interval.ms).
  Duration rebalance_timeout{5min};
  /// A member that does not poll for this long leaves its group. If empty, the member stays. Kafka
  /// uses max.poll.interval.ms for both this and `rebalance_timeout`.
  std::optional<Duration> poll_interval_max;
  WithoutCoordinator without_coordinator = WithoutCoordinator::reads_on;
  // The next two settings apply only to classic and cooperative members. Under the consumer
  // protocol, the coordinator decides both values.
  Duration session_timeout{45s};    // session.timeout.ms
  Duration heartbeat_interval{3s};  // heartbeat.interval.ms
  // The following settings apply only to the consumer protocol.
  std::optional<std::string> pattern;   // An RE2 regular expression that selects additional topics.
  std::optional<std::string> assignor;  // group.remote.assignor

  /// Errors: invalid_argument; the detail names the setting.
  Result<> validate() const;
};

using PartitionSet = std::set<TopicPartition>;
/// The offset of the next record to read in each partition.
using Offsets = std::map<TopicPartition, std::int64_t>;

/// Identifies a member to its coordinator. The coordinator refuses a member's offsets if the group
/// has moved on without that member.
struct MemberIdentity {
  std::string group_id;
  std::string member_id;
  std::optional<std::string> instance_id;
  std::int32_t generation = -1;  // Under the consumer protocol, this is the member epoch.
};

/// Builds a request that commits `offsets`. `Request` is OffsetCommitRequest or
/// TxnOffsetCommitRequest.
template <class Request>
Request commit_request(const MemberIdentity& member, const Offsets& offsets) {
  Request request;
  request.group_id = member.group_id;
  request.member_id = member.member_id;
  request.group_instance_id = member.instance_id;
  request.generation_id_or_member_epoch = member.generation;
  for (const auto& [partition, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().name != partition.topic)
      request.topics.push_back({partition.topic, {}});
    request.topics.back().partitions.push_back({partition.partition, offset, -1, ""});
  }
  return request;
}

/// Groups partitions by topic, as messages list them. `Topic` has two members: a name and the
/// partition numbers.
template <class Topic>
std::vector<Topic> by_topic(const PartitionSet& partitions) {
  std::map<std::string, std::vector<std::int32_t>> numbers;
  for (const TopicPartition& partition : partitions)
    numbers[partition.topic].push_back(partition.partition);
  std::vector<Topic> topics;
  for (auto& [name, of_topic] : numbers) topics.push_back({name, std::move(of_topic)});
  return topics;
}

}  // namespace faultline::client
