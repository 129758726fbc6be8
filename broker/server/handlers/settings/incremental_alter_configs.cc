// IncrementalAlterConfigs: this broker changes the levels of its own loggers. The controller
// decides on all other resources.
#include "broker/controller/service/config_resources.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/settings/forward_settings.h"
#include "broker/server/handlers/settings/idle_settings.h"
#include "broker/server/handlers/settings/own_resources.h"

namespace faultline {
namespace {

using protocol::IncrementalAlterConfigsRequest;
using protocol::IncrementalAlterConfigsResponse;

/// Returns the requested level, or nothing if the logger should follow the root logger.
Outcome<std::optional<std::string>> wanted_level(
    const IncrementalAlterConfigsRequest::Resource::Config& change) {
  const auto operation = static_cast<protocol::ConfigOperation>(change.config_operation);
  if (operation == protocol::ConfigOperation::remove) return std::optional<std::string>();
  if (operation == protocol::ConfigOperation::set && change.value) return change.value;
  return ApiError(ErrorCode::invalid_request,
                  "the level of a logger can be set to a value, or deleted");
}

/// Makes all changes or none.
Outcome<> alter_loggers(Broker& broker, const IncrementalAlterConfigsRequest::Resource& resource,
                        bool validate_only) {
  TRY(check_is_this_broker(broker, resource.resource_name));
  TRY(control::check_keys_differ(resource.configs));
  for (const auto& change : resource.configs) {
    const std::optional<std::string> level = TRY(wanted_level(change));
    TRY(Loggers::check(change.name, level));
  }
  if (validate_only) return {};
  for (const auto& change : resource.configs)
    broker.loggers().set(change.name, *wanted_level(change));
  return {};
}

}  // namespace

IncrementalAlterConfigsResponse handle(HandlerContext context,
                                       const IncrementalAlterConfigsRequest& request) {
  IncrementalAlterConfigsRequest loggers;
  IncrementalAlterConfigsRequest others;
  others.validate_only = request.validate_only;
  for (const auto& resource : request.resources)
    (resource.resource_type == logger_resource ? loggers : others).resources.push_back(resource);

  auto response =
      control::alter_resources<IncrementalAlterConfigsResponse>(loggers, [&](const auto& resource) {
        return alter_loggers(context.broker, resource, request.validate_only);
      });
  if (others.resources.empty()) return response;

  const ChangedSettings changed = changed_settings(context.broker.image(), others);
  for (auto& result : forward_settings(context, others).responses)
    response.responses.push_back(std::move(result));
  tell_idle_settings(context.env.trace, changed, response);
  return response;
}

}  // namespace faultline
