// Builds the error that an administrator sees when a broker refuses a change.
#pragma once

#include <optional>
#include <string>

#include "broker/client/error.h"

namespace faultline::client {

/// Returns an error about `subject`, with the broker's message if there is one. REQUEST_TIMED_OUT
/// and UNKNOWN_SERVER_ERROR are marked as indefinite, because the change may still take effect.
inline ClientError admin_error(protocol::ErrorCode code, const std::string& subject,
                               const std::optional<std::string>& message = {}) {
  using protocol::ErrorCode;
  return ClientError(code, message.value_or(subject))
      .indefinite_if(code == ErrorCode::request_timed_out ||
                     code == ErrorCode::unknown_server_error);
}

/// Converts a response (or part of a response) that has a single error code into a result.
template <class Response>
ClientResult<> admin_outcome(const Response& said, const std::string& subject) {
  return said.error_code == protocol::ErrorCode::none
             ? ClientResult<>()
             : admin_error(said.error_code, subject, said.error_message);
}

}  // namespace faultline::client
