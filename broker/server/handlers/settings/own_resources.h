// Helpers for configuration resources that belong to one broker. Only that broker can serve
// requests for them.
#pragma once

#include <cstdint>
#include <string>

#include "broker/node/broker.h"
#include "broker/protocol/outcome.h"

namespace faultline {

/// The protocol's resource type for loggers (org.apache.kafka.common.config.ConfigResource).
inline constexpr std::int8_t logger_resource = 8;

/// Errors: INVALID_REQUEST, if `name` is not this broker's id.
inline Outcome<> check_is_this_broker(const Broker& broker, const std::string& name) {
  if (name == std::to_string(broker.node_id())) return {};
  return ApiError(ErrorCode::invalid_request, "this is broker " + std::to_string(broker.node_id()));
}

}  // namespace faultline
