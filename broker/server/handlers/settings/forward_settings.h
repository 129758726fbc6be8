// Forwards AlterConfigs and IncrementalAlterConfigs to the controller. A request may change this
// broker's key stores or trust stores, which only this broker can read. So the broker validates the
// stores before forwarding the request, and loads them before responding (KIP-226). It also
// validates the paths in its cordoned.log.dirs.
#pragma once

#include <algorithm>
#include <string>

#include "broker/config/data_directories.h"
#include "broker/config/stored_keys.h"
#include "broker/server/handlers/forward.h"

namespace faultline {

/// Returns the settings that a resource will have after the request, ignoring list operations.
inline metadata::ConfigValues values_after(
    const metadata::ConfigValues&, const protocol::AlterConfigsRequest::Resource& resource) {
  metadata::ConfigValues values;
  for (const auto& config : resource.configs) {
    if (config.value) values[config.name] = *config.value;
  }
  return values;
}

inline metadata::ConfigValues values_after(
    metadata::ConfigValues values,
    const protocol::IncrementalAlterConfigsRequest::Resource& resource) {
  for (const auto& config : resource.configs) {
    const auto operation = static_cast<protocol::ConfigOperation>(config.config_operation);
    if (operation == protocol::ConfigOperation::remove) values.erase(config.name);
    if (operation == protocol::ConfigOperation::set && config.value)
      values[config.name] = *config.value;
  }
  return values;
}

/// Checks the settings that only this broker can check. Errors: invalid_argument.
template <class Resource>
Result<> check_own_settings(Broker& broker, const Resource& own) {
  const metadata::ConfigValues values = values_after(broker.tls().values(), own);
  for (const auto& config : own.configs) {
    if (values.contains(config.name)) TRY(check_listener_of_store(broker.config(), config.name));
  }
  if (const auto cordoned = values.find(controller::cordoned_key); cordoned != values.end())
    TRY(check_cordoned(cordoned->second, broker.config().log_dirs));
  return broker.tls().check(values);
}

/// Requires: the caller is authorized to alter every resource in the request, because an error
/// reveals which files exist on this machine.
template <class Request>
client::ResponseTo<Request> forward_settings(HandlerContext context, const Request& request) {
  ListenerTls& tls = context.broker.tls();
  const std::string own_name = std::to_string(context.broker.node_id());
  const auto is_own = [&](const auto& resource) {
    return static_cast<metadata::ConfigScope>(resource.resource_type) ==
               metadata::ConfigScope::broker &&
           resource.resource_name == own_name;
  };
  const auto own = std::ranges::find_if(request.resources, is_own);
  if (own == request.resources.end() || std::ranges::none_of(own->configs, [](const auto& config) {
        return is_store_of_listener(config.name) || config.name == controller::cordoned_key;
      }))
    return forward(context, request);

  if (const Result<> checked = check_own_settings(context.broker, *own); !checked) {
    Request others = request;
    std::erase_if(others.resources, is_own);
    client::ResponseTo<Request> response = forward(context, others);
    auto& result = response.responses.emplace_back();
    result.resource_type = own->resource_type;
    result.resource_name = own_name;
    result.error_code = ErrorCode::invalid_request;
    result.error_message = checked.error().detail;
    return response;
  }

  client::ResponseTo<Request> response = forward(context, request);
  tls.refresh();
  return response;
}

}  // namespace faultline
