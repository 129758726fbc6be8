// DescribeCluster: lists the brokers, and names a broker that accepts requests for the controller.
#include "broker/server/handlers/authorized_operations.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::DescribeClusterResponse handle(HandlerContext context,
                                         const protocol::DescribeClusterRequest& request) {
  constexpr std::int8_t brokers_endpoint = 1;
  constexpr std::int8_t controllers_endpoint = 2;

  Broker& broker = context.broker;
  protocol::DescribeClusterResponse response;
  response.endpoint_type = brokers_endpoint;
  if (request.endpoint_type != brokers_endpoint) {
    response.error_code = request.endpoint_type == controllers_endpoint
                              ? ErrorCode::mismatched_endpoint_type
                              : ErrorCode::unsupported_endpoint_type;
    response.error_message = "this listener serves the endpoints of brokers only";
    return response;
  }

  if (request.include_cluster_authorized_operations)
    response.cluster_authorized_operations = all_cluster_operations;
  response.cluster_id = broker.cluster_id();
  response.controller_id = controller_for_clients(broker, context.caller.listener);
  for (const auto& [id, record] : broker.image().brokers()) {
    const metadata::Endpoint* endpoint = client_endpoint(record, context.caller.listener);
    if (endpoint == nullptr || (record.fenced && !request.include_fenced_brokers)) continue;
    response.brokers.push_back({id, endpoint->host, endpoint->port, record.rack, record.fenced});
  }
  return response;
}

}  // namespace faultline
