// Translates AlterConfigs between wire messages and controller calls. Settings that the request
// omits are reset to their defaults.
#include "broker/protocol/messages/alter_configs.h"

#include "broker/config/kafka_keys.h"
#include "broker/controller/service/config_resources.h"

namespace faultline::control {

namespace {

using protocol::AlterConfigsRequest;
using protocol::AlterConfigsResponse;

Outcome<> alter(Controller& controller, const AlterConfigsRequest::Resource& resource,
                bool validate_only) {
  const metadata::ConfigScope scope = TRY(scope_of(resource.resource_type));
  TRY(check_keys_differ(resource.configs));
  std::vector<controller::ConfigEdit> edits;
  for (const auto& [key, value] : controller.image().config(scope, resource.resource_name))
    edits.push_back({key, std::nullopt});
  for (const auto& config : resource.configs) {
    if (!config.value)
      return ApiError(ErrorCode::invalid_request,
                      "null value for configuration key " + config.name);
    edits.push_back({config.name, normal_value(scope, config.name, *config.value)});
  }
  return alter_if_in_force(controller, scope, resource.resource_name, edits, validate_only);
}

}  // namespace

AlterConfigsResponse ControllerService::handle(const AlterConfigsRequest& request) {
  return decided(
      deadline_in(default_timeout_ms),
      [&](Controller& controller) {
        return alter_resources<AlterConfigsResponse>(request, [&](const auto& resource) {
          return alter(controller, resource, request.validate_only);
        });
      },
      [&](const ApiError& why) { return refuse_resources<AlterConfigsResponse>(request, why); });
}

}  // namespace faultline::control
