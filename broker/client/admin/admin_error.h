// The error for administrators when a broker refuses a change.
#pragma once

#include <optional>
#include <string>

#include "broker/client/error.h"

namespace faultline::client {

/// An error about `subject`, with the broker's message if there is one. After REQUEST_TIMED_OUT or an unknown error, the change
/// may still be made.
inline ClientError admin_error(protocol::ErrorCode code, const std::string& subject,
                               const std::optional<std::string>& message = {}) {
  using protocol::ErrorCode;
  return ClientError(code, message.value_or(subject))
      .indefinite_if(code == ErrorCode::request_timed_out || code == ErrorCode::unknown_server_error);
}

}  // namespace faultline::client
