// Settings that are accepted because Kafka accepts them, and that do nothing here. The response cannot say so, and so the log
// does.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "broker/metadata/records.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

/// Writes a line if `key` has no effect. The line leaves the value out, which may be a password.
void tell_if_idle(Trace& trace, metadata::ConfigScope scope, std::string_view resource, std::string_view key);

/// The same for all that an AlterConfigs or an IncrementalAlterConfigs has set, or has only checked.
template <class Request, class Response>
void tell_idle_settings(Trace& trace, const Request& request, const Response& response) {
  std::map<std::pair<std::int8_t, std::string_view>, ErrorCode> errors;
  for (const auto& result : response.responses) errors[{result.resource_type, result.resource_name}] = result.error_code;
  for (const auto& resource : request.resources) {
    const auto error = errors.find({resource.resource_type, resource.resource_name});
    if (error == errors.end() || error->second != ErrorCode::none) continue;
    for (const auto& config : resource.configs) {
      maybe_yield();
      if (config.value)
        tell_if_idle(trace, static_cast<metadata::ConfigScope>(resource.resource_type), resource.resource_name, config.name);
    }
  }
}

}  // namespace faultline
