#include "broker/client/responder.h"

#include "base/text.h"
#include "broker/client/admin/admin.h"
#include "broker/client/software.h"
#include "broker/protocol/messages/api_versions.h"
#include "broker/protocol/messages/describe_configs.h"

namespace faultline::client {
namespace {

/// Returns the only one of `broker_ids` whose settings the responder describes, if there is one.
std::optional<std::int32_t> id_with_settings(Connection& connection,
                                             const std::vector<std::int32_t>& broker_ids,
                                             Time deadline) {
  protocol::DescribeConfigsRequest request;
  for (const std::int32_t id : broker_ids) {
    request.resources.push_back({static_cast<std::int8_t>(ResourceType::broker), std::to_string(id),
                                 std::vector<std::string>{"node.id"}});
  }
  const auto response = connection.call(request, {.deadline = deadline});
  if (!response) return std::nullopt;

  std::vector<std::string> described;
  for (const auto& resource : response->results) {
    if (resource.error_code == protocol::ErrorCode::none)
      described.push_back(resource.resource_name);
  }
  if (described.size() != 1) return std::nullopt;
  return integer_value<std::int32_t>(described.front());
}

}  // namespace

ClientResult<Responder> identify_responder(Connection& connection,
                                           const std::vector<std::int32_t>& broker_ids,
                                           Time deadline) {
  const protocol::ApiVersionsRequest request{software_name, software_version,
                                             /*wants_identity=*/true};
  const auto response = TRY(connection.call(request, {.deadline = deadline}));
  if (response.node_id >= 0) return Responder{response.node_id, response.process_id};
  return Responder{id_with_settings(connection, broker_ids, deadline), std::nullopt};
}

}  // namespace faultline::client
