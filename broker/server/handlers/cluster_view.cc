#include <algorithm>

#include "broker/server/handlers/cluster_view.h"

namespace faultline {

using metadata::BrokerId;
using metadata::BrokerRecord;
using metadata::ClusterImage;

const metadata::Endpoint* client_endpoint(const BrokerRecord& broker, std::string_view listener) {
  const auto found = std::ranges::find(broker.endpoints, listener, &metadata::Endpoint::listener);
  return found == broker.endpoints.end() ? nullptr : &*found;
}

bool is_alive(const ClusterImage& image, BrokerId id, std::string_view listener) {
  const BrokerRecord* broker = image.broker(id);
  return broker != nullptr && !broker->fenced && client_endpoint(*broker, listener) != nullptr;
}

BrokerId controller_for_clients(Broker& broker, std::string_view listener) {
  const ClusterImage& image = broker.image();
  const std::optional<raft::ReplicaKey> leader = broker.quorum().core().leader();
  if (leader && is_alive(image, leader->node.value(), listener)) return leader->node.value();
  if (is_alive(image, broker.node_id(), listener)) return broker.node_id();
  for (const auto& [id, record] : image.brokers()) {
    if (is_alive(image, id, listener)) return id;
  }
  return metadata::no_broker;
}

OfflineLogs offline_logs(Broker& broker) {
  const std::vector<TopicIdPartition> offline = broker.replicas().offline();
  return {offline.begin(), offline.end()};
}

protocol::MetadataResponse::Topic::Partition describe_partition(
    Broker& broker, const metadata::PartitionRecord& record, const OfflineLogs& offline,
    std::string_view listener) {
  protocol::MetadataResponse::Topic::Partition partition;
  const bool broken_here = offline.contains({record.topic_id, record.partition});
  const auto can_serve = [&](BrokerId id) {
    return is_alive(broker.image(), id, listener) && !(broken_here && id == broker.node_id());
  };

  partition.partition_index = record.partition;
  partition.leader_epoch = record.leader_epoch;
  partition.replica_nodes = record.replicas;
  partition.isr_nodes = record.isr;
  for (const BrokerId id : record.replicas) {
    if (!can_serve(id)) partition.offline_replicas.push_back(id);
  }
  partition.leader_id = can_serve(record.leader) ? record.leader : metadata::no_broker;
  if (partition.leader_id == metadata::no_broker)
    partition.error_code = ErrorCode::leader_not_available;
  return partition;
}

const metadata::PartitionRecord* find_partition(const ClusterImage& image, std::string_view topic,
                                                std::int32_t index) {
  const metadata::TopicImage* found = image.topic(topic);
  return found == nullptr ? nullptr : image.partition(found->id, index);
}

}  // namespace faultline
