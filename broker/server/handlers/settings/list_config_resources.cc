// ListConfigResources lists all topics, all brokers and their loggers, and the groups that have
// their own settings.
#include <set>
#include <string>

#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/settings/own_resources.h"

namespace faultline {

protocol::ListConfigResourcesResponse handle(HandlerContext context,
                                             const protocol::ListConfigResourcesRequest& request) {
  constexpr auto topics = static_cast<std::int8_t>(metadata::ConfigScope::topic);
  constexpr auto brokers = static_cast<std::int8_t>(metadata::ConfigScope::broker);
  constexpr auto groups = static_cast<std::int8_t>(metadata::ConfigScope::group);
  constexpr std::int8_t client_metrics = 16;  // Faultline has no resources of this Kafka type.

  const metadata::ClusterImage& image = context.broker.image();
  std::set<std::int8_t> types(request.resource_types.begin(), request.resource_types.end());
  if (types.empty()) types = {topics, brokers, logger_resource, groups};

  protocol::ListConfigResourcesResponse response;
  for (const std::int8_t type : types) {
    const auto list = [&](const std::string& name) {
      response.config_resources.push_back({name, type});
    };
    if (type == topics) {
      for (const auto& [name, id] : image.topic_ids()) list(name);
    } else if (type == brokers || type == logger_resource) {
      for (const auto& [id, broker] : image.brokers()) list(std::to_string(id));
    } else if (type == groups) {
      for (const auto& [resource, values] : image.configs()) {
        if (resource.first == metadata::ConfigScope::group) list(resource.second);
      }
    } else if (type != client_metrics) {
      return {.error_code = ErrorCode::unsupported_version, .config_resources = {}};
    }
  }
  return response;
}

}  // namespace faultline
