#include "broker/server/handlers/cluster_view.h"

namespace faultline {

using metadata::BrokerId;
using metadata::BrokerRecord;
using metadata::ClusterImage;

const metadata::Endpoint* client_endpoint(const BrokerRecord& broker) {
  return broker.endpoints.empty() ? nullptr : &broker.endpoints.front();
}

bool is_alive(const ClusterImage& image, BrokerId id) {
  const BrokerRecord* broker = image.broker(id);
  return broker != nullptr && !broker->fenced && client_endpoint(*broker) != nullptr;
}

BrokerId controller_for_clients(Broker& broker) {
  const ClusterImage& image = broker.image();
  const std::optional<raft::ReplicaKey> leader = broker.quorum().core().leader();
  if (leader && is_alive(image, leader->node.value())) return leader->node.value();
  if (is_alive(image, broker.node_id())) return broker.node_id();
  for (const auto& [id, record] : image.brokers()) {
    if (is_alive(image, id)) return id;
  }
  return metadata::no_broker;
}

OfflineLogs offline_logs(Broker& broker) {
  const std::vector<TopicIdPartition> offline = broker.replicas().offline();
  return {offline.begin(), offline.end()};
}

protocol::MetadataResponse::Topic::Partition describe_partition(Broker& broker, const metadata::PartitionRecord& record,
                                                                const OfflineLogs& offline) {
  protocol::MetadataResponse::Topic::Partition partition;
  const bool broken_here = offline.contains({record.topic_id, record.partition});
  const auto can_serve = [&](BrokerId id) { return is_alive(broker.image(), id) && !(broken_here && id == broker.node_id()); };
  partition.partition_index = record.partition;
  partition.leader_epoch = record.leader_epoch;
  partition.replica_nodes = record.replicas;
  partition.isr_nodes = record.isr;
  for (const BrokerId id : record.replicas) {
    if (!can_serve(id)) partition.offline_replicas.push_back(id);
  }
  partition.leader_id = can_serve(record.leader) ? record.leader : metadata::no_broker;
  if (partition.leader_id == metadata::no_broker) partition.error_code = ErrorCode::leader_not_available;
  return partition;
}

const metadata::PartitionRecord* find_partition(const ClusterImage& image, std::string_view topic, std::int32_t index) {
  const metadata::TopicImage* found = image.topic(topic);
  return found == nullptr ? nullptr : image.partition(found->id, index);
}

}  // namespace faultline
