// Some settings are accepted because Kafka accepts them, but have no effect here. The response
// cannot report that, so the broker logs it.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "broker/metadata/records.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/settings/changed_settings.h"

namespace faultline {

/// Logs a line if `key` has no effect. The line omits the value, which may be a password.
void tell_if_idle(Trace& trace, metadata::ConfigScope scope, std::string_view resource,
                  std::string_view key);

/// Calls tell_if_idle() for each setting that an AlterConfigs or IncrementalAlterConfigs has
/// changed or only validated.
template <class Response>
void tell_idle_settings(Trace& trace, const ChangedSettings& changed, const Response& response) {
  std::map<std::pair<std::int8_t, std::string_view>, ErrorCode> errors;
  for (const auto& result : response.responses)
    errors[{result.resource_type, result.resource_name}] = result.error_code;
  for (const auto& resource : changed) {
    const auto error = errors.find({resource.resource_type, resource.resource_name});
    if (error == errors.end() || error->second != ErrorCode::none) continue;
    for (const auto& config : resource.configs) {
      maybe_yield();
      if (config.value)
        tell_if_idle(trace, static_cast<metadata::ConfigScope>(resource.resource_type),
                     resource.resource_name, config.name);
    }
  }
}

}  // namespace faultline
