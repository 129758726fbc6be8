// Translates IncrementalAlterConfigs between wire messages and controller calls.
#include "broker/protocol/messages/incremental_alter_configs.h"

#include "broker/config/config_sources.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/value_text.h"
#include "broker/controller/service/config_resources.h"

namespace faultline::control {

namespace {

using protocol::IncrementalAlterConfigsRequest;
using protocol::IncrementalAlterConfigsResponse;
using Resource = IncrementalAlterConfigsRequest::Resource;

/// Returns the current value of the list that `change` edits. Only topic settings and their
/// broker-level defaults can be edited as lists.
Outcome<std::string> list_before(const Resource::Config& change,
                                 const metadata::ConfigValues& present) {
  if (change.value->size() > list_bytes_max)
    return ApiError(ErrorCode::invalid_config, "the list is too long");

  for (const auto& key : topic_config_table().keys()) {
    if (key.type() != ConfigType::list ||
        (change.name != key.name && change.name != broker_key_of(key.name)))
      continue;
    const auto set = present.find(change.name);
    return set != present.end() ? set->second : topic_config_table().get(TopicConfig{}, key);
  }
  return ApiError(ErrorCode::invalid_config, change.name + " is not a list");
}

/// Returns the new value, or nullopt to restore the default.
Outcome<std::optional<std::string>> value_after(metadata::ConfigScope scope,
                                                const Resource::Config& change,
                                                const metadata::ConfigValues& present) {
  using protocol::ConfigOperation;
  const auto operation = static_cast<ConfigOperation>(change.config_operation);
  if (operation != ConfigOperation::remove && !change.value) {
    return ApiError(ErrorCode::invalid_request, "null value for configuration key " + change.name);
  }

  switch (operation) {
    case ConfigOperation::set:
      return std::optional(normal_value(scope, change.name, *change.value));
    case ConfigOperation::remove: return std::optional<std::string>();
    case ConfigOperation::append:
      return std::optional(list_with(TRY(list_before(change, present)), *change.value));
    case ConfigOperation::subtract:
      return std::optional(list_without(TRY(list_before(change, present)), *change.value));
  }
  return ApiError(ErrorCode::invalid_request,
                  "unknown operation " + std::to_string(change.config_operation));
}

Outcome<> alter(Controller& controller, const Resource& resource, bool validate_only) {
  const metadata::ConfigScope scope = TRY(scope_of(resource.resource_type));
  TRY(check_keys_differ(resource.configs));
  std::vector<controller::ConfigEdit> edits;
  const metadata::ConfigValues& present = controller.image().config(scope, resource.resource_name);
  for (const auto& change : resource.configs)
    edits.push_back({change.name, TRY(value_after(scope, change, present))});
  return alter_if_in_force(controller, scope, resource.resource_name, edits, validate_only);
}

}  // namespace

IncrementalAlterConfigsResponse ControllerService::handle(
    const IncrementalAlterConfigsRequest& request) {
  return decided(
      deadline_in(default_timeout_ms),
      [&](Controller& controller) {
        return alter_resources<IncrementalAlterConfigsResponse>(request, [&](const auto& resource) {
          return alter(controller, resource, request.validate_only);
        });
      },
      [&](const ApiError& why) {
        return refuse_resources<IncrementalAlterConfigsResponse>(request, why);
      });
}

}  // namespace faultline::control
