// Forwards AlterConfigs and IncrementalAlterConfigs to the controller. A request may change this
// broker's key stores or trust stores, which only this broker can read. So the broker validates the
// stores before forwarding the request, and loads them before responding (KIP-226). It also
// validates the paths in its cordoned.log.dirs.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <utility>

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

template <class Resource>
bool names_local_files(const Resource& resource) {
  return static_cast<metadata::ConfigScope>(resource.resource_type) ==
             metadata::ConfigScope::broker &&
         std::ranges::any_of(resource.configs, [](const auto& config) {
           return is_store_of_listener(config.name) || config.name == controller::cordoned_key;
         });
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

/// Checks the stores and directories that a request sets for one broker. As in Kafka, a request for
/// a store must go to that broker, since no other can read it. Errors: invalid_argument.
template <class Resource>
Result<> check_before_forwarding(Broker& broker, const Resource& resource) {
  const auto scope = static_cast<metadata::ConfigScope>(resource.resource_type);
  if (scope != metadata::ConfigScope::broker || resource.resource_name.empty()) return {};
  if (resource.resource_name == std::to_string(broker.node_id()))
    return names_local_files(resource) ? check_own_settings(broker, resource) : Result<>();

  for (const auto& [key, value] : values_after({}, resource)) {
    if (is_store_of_listener(key))
      return Error(Errc::invalid_argument,
                   key + ": send this request to the broker that it is for");
  }
  return {};
}

/// Requires: the caller is authorized to alter every resource in the request, because an error
/// reveals which files exist on this machine.
template <class Request>
client::ResponseTo<Request> forward_settings(HandlerContext context, const Request& request) {
  if (std::ranges::none_of(request.resources,
                           [](const auto& one) { return names_local_files(one); }))
    return forward(context, request);

  // Each resource is checked once. The controller refuses one that is named twice.
  std::map<std::pair<std::int8_t, std::string>, Result<>> checked;
  Request accepted = request;
  std::erase_if(accepted.resources, [&](const auto& resource) {
    const auto [entry, is_new] =
        checked.try_emplace({resource.resource_type, resource.resource_name});
    if (is_new) entry->second = check_before_forwarding(context.broker, resource);
    return entry->second.has_error();
  });

  client::ResponseTo<Request> response = forward(context, accepted);
  for (const auto& [resource, outcome] : checked) {
    if (outcome) continue;
    auto& result = response.responses.emplace_back();
    result.resource_type = resource.first;
    result.resource_name = resource.second;
    result.error_code = ErrorCode::invalid_request;
    result.error_message = outcome.error().detail;
  }
  context.broker.tls().refresh();
  return response;
}

}  // namespace faultline
