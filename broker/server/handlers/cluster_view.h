// The clients' view of the cluster: the committed metadata, converted to protocol types.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "broker/metadata/image.h"
#include "broker/node/broker.h"
#include "broker/protocol/messages/metadata.h"
#include "broker/protocol/outcome.h"

namespace faultline {

/// Returns the broker's endpoint for `listener`, or nullptr if it has no such listener.
const metadata::Endpoint* client_endpoint(const metadata::BrokerRecord& broker,
                                          std::string_view listener);

/// Returns whether the broker is registered with `listener` and is not fenced. Only such brokers
/// are reported to clients.
bool is_alive(const metadata::ClusterImage& image, metadata::BrokerId id,
              std::string_view listener);

/// Returns the broker that is reported to clients as the controller, or -1 if no broker is alive.
/// Any broker would do, since all brokers forward admin requests to the active controller. The
/// quorum leader is preferred if it is a broker, because that saves one hop.
metadata::BrokerId controller_for_clients(Broker& broker, std::string_view listener);

/// Logs that this broker cannot open. The metadata do not record this state.
using OfflineLogs = std::set<TopicIdPartition>;
OfflineLogs offline_logs(Broker& broker);

/// Describes a partition for a Metadata response. A broker that cannot serve the partition is never
/// named as its leader.
protocol::MetadataResponse::Topic::Partition describe_partition(
    Broker& broker, const metadata::PartitionRecord& record, const OfflineLogs& offline,
    std::string_view listener);

/// Returns the committed state of a partition, or nullptr.
const metadata::PartitionRecord* find_partition(const metadata::ClusterImage& image,
                                                std::string_view topic, std::int32_t index);

/// Returns whether the error makes a client ask another broker.
constexpr bool is_elsewhere(ErrorCode code) {
  return code == ErrorCode::not_leader_or_follower || code == ErrorCode::fenced_leader_epoch;
}

/// Adds the partition's current leader and that broker's endpoint to the response, so that the
/// client need not ask for metadata first (KIP-951). `result` is the partition's entry in
/// `response`.
template <class Response, class PartitionResponse>
void hint_leader(const metadata::ClusterImage& image, const metadata::PartitionRecord* partition,
                 PartitionResponse& result, Response& response, std::string_view listener) {
  if (partition == nullptr || !is_alive(image, partition->leader, listener)) return;
  result.current_leader = {partition->leader, partition->leader_epoch};
  for (const auto& known : response.node_endpoints) {
    if (known.node_id == partition->leader) return;
  }
  const metadata::BrokerRecord& leader = *image.broker(partition->leader);
  const metadata::Endpoint& endpoint = *client_endpoint(leader, listener);
  response.node_endpoints.push_back({leader.broker_id, endpoint.host, endpoint.port, leader.rack});
}

}  // namespace faultline
