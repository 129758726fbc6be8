#include "broker/node/partition_ends.h"

#include "broker/node/broker.h"
#include "broker/protocol/messages/list_offsets.h"

namespace faultline {
namespace {

constexpr Duration leaders_timeout = 2s;
// The lag has its own connection to each leader. The coordinators use the lanes from 0 upwards.
constexpr int lag_lane = -1;
constexpr std::int64_t latest_offset = -1;

client::ClientResult<> ask_leader(Broker& broker, metadata::BrokerId leader,
                                  const protocol::ListOffsetsRequest& request, Time deadline,
                                  PartitionEnds& ends) {
  const std::shared_ptr<client::Connection> connection =
      TRY(broker.peers().lane(leader, lag_lane, deadline));
  const protocol::ListOffsetsResponse response =
      TRY(connection->call(request, {.deadline = deadline}));
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      const auto wanted = ends.find({topic.name, partition.partition_index});
      if (wanted != ends.end() && partition.error_code == ErrorCode::none)
        wanted->second = partition.offset;
      maybe_yield();
    }
  }
  return {};
}

}  // namespace

void find_ends(Broker& broker, Env& env, PartitionEnds& ends) {
  std::map<metadata::BrokerId, protocol::ListOffsetsRequest> requests;
  for (auto& [name, end] : ends) {
    maybe_yield();
    const metadata::TopicImage* topic = broker.image().topic(name.topic);
    const metadata::PartitionRecord* record =
        topic == nullptr ? nullptr : broker.image().partition(topic->id, name.partition);
    if (record == nullptr || record->leader == metadata::no_broker) continue;
    if (record->leader == broker.node_id()) {
      const auto replica = broker.replicas().partition(topic->id, name.partition);
      if (!replica) continue;
      if (const auto found = (*replica)->find_offset(latest_offset)) end = found->offset;
      continue;
    }

    protocol::ListOffsetsRequest& request = requests[record->leader];
    request.replica_id = metadata::no_broker;
    if (request.topics.empty() || request.topics.back().name != name.topic)
      request.topics.push_back({name.topic, {}});
    request.topics.back().partitions.push_back(
        {.partition_index = name.partition, .timestamp = latest_offset});
  }

  const Time deadline = after(env.clock.now(), leaders_timeout);
  TaskGroup asking(env.tasks);
  for (const auto& entry : requests)
    asking.spawn("lag", [&] {
      static_cast<void>(ask_leader(broker, entry.first, entry.second, deadline, ends));
    });
  asking.join();
}

}  // namespace faultline
