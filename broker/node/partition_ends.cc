#include "broker/node/partition_ends.h"

#include "broker/node/broker.h"
#include "broker/protocol/messages/list_offsets.h"
#include "broker/protocol/messages/offset_for_leader_epoch.h"

namespace faultline {
namespace {

constexpr Duration leaders_timeout = 2s;
// The lag has its own connection to each leader. The coordinators use the lanes from 0 upwards.
constexpr int lag_lane = -1;
constexpr std::int64_t latest_offset = -1;
constexpr std::int64_t earliest_offset = -2;

/// A partition's leader, and its replica if that is this broker and has begun to lead.
struct FoundLeader {
  metadata::BrokerId remote = metadata::no_broker;
  std::shared_ptr<Partition> local{};
};

FoundLeader find_leader(Broker& broker, const TopicPartition& name) {
  const metadata::TopicImage* topic = broker.image().topic(name.topic);
  const metadata::PartitionRecord* record =
      topic == nullptr ? nullptr : broker.image().partition(topic->id, name.partition);
  if (record == nullptr) return {};
  if (record->leader != broker.node_id()) return {record->leader};
  const auto replica = broker.replicas().partition(topic->id, name.partition);
  return {.local = replica && (*replica)->leads() ? *replica : nullptr};
}

/// Sends all requests at once, and passes each response that comes in time to `take`.
template <class Request, class Take>
void ask_leaders(Broker& broker, Env& env, const std::map<metadata::BrokerId, Request>& requests,
                 const Take& take) {
  const Time deadline = after(env.clock.now(), leaders_timeout);
  TaskGroup asking(env.tasks);
  for (const auto& entry : requests) {
    asking.spawn("lag", [&] {
      const auto connection = broker.peers().lane(entry.first, lag_lane, deadline);
      if (!connection) return;
      if (const auto response = (*connection)->call(entry.second, {.deadline = deadline}))
        take(entry.second, *response);
    });
  }
  asking.join();
}

void find_offsets(Broker& broker, Env& env, std::int64_t timestamp, PartitionEnds& offsets) {
  std::map<metadata::BrokerId, protocol::ListOffsetsRequest> requests;
  for (auto& [name, offset] : offsets) {
    maybe_yield();
    const FoundLeader leader = find_leader(broker, name);
    if (leader.local) {
      if (const auto found = leader.local->find_offset(timestamp)) offset = found->offset;
    }
    if (leader.remote == metadata::no_broker) continue;

    protocol::ListOffsetsRequest& request = requests[leader.remote];
    request.replica_id = metadata::no_broker;
    if (request.topics.empty() || request.topics.back().name != name.topic)
      request.topics.push_back({name.topic, {}});
    request.topics.back().partitions.push_back(
        {.partition_index = name.partition, .timestamp = timestamp});
  }

  ask_leaders(broker, env, requests, [&](const auto& /*request*/, const auto& response) {
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions) {
        const auto wanted = offsets.find({topic.name, partition.partition_index});
        if (wanted != offsets.end() && partition.error_code == ErrorCode::none)
          wanted->second = partition.offset;
        maybe_yield();
      }
    }
  });
}

}  // namespace

void find_ends(Broker& broker, Env& env, PartitionEnds& ends) {
  find_offsets(broker, env, latest_offset, ends);
}

void find_starts(Broker& broker, Env& env, PartitionEnds& starts) {
  find_offsets(broker, env, earliest_offset, starts);
}

// Two groups may ask for different epochs of one partition. So each question is a topic of its own,
// and the position of a result says which epoch it is about.
void find_epoch_ends(Broker& broker, Env& env, EpochEnds& ends) {
  std::map<metadata::BrokerId, protocol::OffsetForLeaderEpochRequest> requests;
  for (auto& [key, end] : ends) {
    maybe_yield();
    const auto& [name, epoch] = key;
    const FoundLeader leader = find_leader(broker, name);
    if (leader.local && leader.local->leader_epoch() >= epoch)
      end = leader.local->end_of_epoch(epoch);
    if (leader.remote != metadata::no_broker)
      requests[leader.remote].topics.push_back({name.topic, {{name.partition, -1, epoch}}});
  }

  ask_leaders(broker, env, requests, [&](const auto& request, const auto& response) {
    if (response.topics.size() != request.topics.size()) return;
    for (std::size_t i = 0; i < request.topics.size(); ++i, maybe_yield()) {
      const auto& asked = request.topics[i].partitions.front();
      for (const auto& result : response.topics[i].partitions) {
        if (result.error_code == ErrorCode::none && result.end_offset >= 0)
          ends.at({{request.topics[i].topic, asked.partition}, asked.leader_epoch}) =
              replication::EpochEnd{result.leader_epoch, result.end_offset};
      }
    }
  });
}

}  // namespace faultline
