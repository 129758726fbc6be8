// Outcome<T> is the result that a request handler gets from the broker or the controller. It holds
// either a value, or an error code with a message for the client. Lower layers use Result and Errc,
// which are mapped to error codes only here.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "broker/protocol/error_code.h"

namespace faultline {

using protocol::ErrorCode;

/// A record that causes its batch to be refused (KIP-467).
struct BadRecord {
  std::int32_t index = 0;  // The index of the record in its batch.
  std::string_view why;    // The reason, which must be a string literal.
};

struct ApiError {
  ErrorCode code = ErrorCode::unknown_server_error;
  std::string message;
  std::vector<BadRecord> bad_records;

  ApiError() = default;
  ApiError(ErrorCode error_code, std::string text = {})
      : code(error_code), message(std::move(text)) {}
  /// Converts a lower-layer error that the handler does not treat specially.
  explicit ApiError(const Error& error)
      : code(protocol::error_code_of(error.code)), message(error.detail) {}
};

[[noreturn]] void missing_value(const ApiError& rejection, const char* file, int line);

template <class T = void>
using Outcome = Result<T, ApiError>;

}  // namespace faultline
