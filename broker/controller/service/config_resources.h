// Helpers shared by AlterConfigs and IncrementalAlterConfigs, which both return one result per
// resource.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "broker/config/stored_keys.h"
#include "broker/controller/service/decisions.h"
#include "broker/controller/service/repeats.h"

namespace faultline::control {

/// Errors: INVALID_REQUEST (not a topic, a broker or a group).
inline Outcome<metadata::ConfigScope> scope_of(std::int8_t resource_type) {
  const auto scope = static_cast<metadata::ConfigScope>(resource_type);
  using metadata::ConfigScope;
  if (scope == ConfigScope::topic || scope == ConfigScope::broker || scope == ConfigScope::group)
    return scope;
  return ApiError(ErrorCode::invalid_request, "only topics, brokers and groups can be configured");
}

/// Applies `edits`, unless one of them sets a key of a broker that would not take effect. Keys that
/// are stored already are not checked, so they can be deleted and do not block other changes.
inline Outcome<> alter_if_in_force(Controller& controller, metadata::ConfigScope scope,
                                   const std::string& name,
                                   const std::vector<controller::ConfigEdit>& edits,
                                   bool validate_only) {
  // The search for a misspelt key is expensive, so it is made only for a broker that exists.
  const std::optional<std::int32_t> id = integer_value<std::int32_t>(name);
  const bool is_registered =
      id && std::to_string(*id) == name && controller.image().broker(*id) != nullptr;
  const bool is_of_brokers =
      scope == metadata::ConfigScope::broker && (name.empty() || is_registered);
  for (const controller::ConfigEdit& edit : edits) {
    if (!is_of_brokers || !edit.value) continue;
    if (const Result<> checked = check_stored_key(name, edit.key, *edit.value); !checked)
      return ApiError(ErrorCode::invalid_request, checked.error().detail);
  }
  return controller.alter_config(scope, name, edits, validate_only);
}

/// Builds a response with the outcome of `alter` for each resource.
template <class Response, class Request, class Alter>
Response alter_resources(const Request& request, Alter&& alter) {
  Response response;
  for_each_distinct(
      request.resources,
      [](const auto& resource) {
        return std::pair(resource.resource_type, resource.resource_name);
      },
      [&](const auto& resource, const Outcome<>& once) {
        auto& result = response.responses.emplace_back();
        result.resource_type = resource.resource_type;
        result.resource_name = resource.resource_name;
        set_outcome(result, once ? alter(resource) : once);
      });
  return response;
}

/// Builds a response with the same error for every resource.
template <class Response, class Request>
Response refuse_resources(const Request& request, const ApiError& why) {
  return alter_resources<Response>(request, [&](const auto&) { return Outcome<>(why); });
}

}  // namespace faultline::control
