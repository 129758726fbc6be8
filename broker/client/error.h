// ClientError describes a failed operation. It holds the broker's error code, or the reason why no
// usable response arrived. It also records whether the operation may still have taken effect.
//
// History checkers need `definite`. A request without a response may have been carried out, or may
// be carried out later. The same is true for a refused request, if an earlier attempt of the same
// operation had no response. An error is definite only if no attempt can have had an effect. Errors
// of reads are always definite.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "broker/protocol/error_code.h"

namespace faultline::client {

struct ClientError {
  /// The broker's error code, or `none` if the broker sent no code.
  protocol::ErrorCode code = protocol::ErrorCode::none;
  /// The reason why no usable response arrived, or Errc::none if a response arrived.
  Error transport;
  /// Human-readable context, such as the topic, the setting or the broker's own message.
  std::string detail;
  bool definite = true;  // Whether it is certain that no attempt of the operation took effect.
  /// The name of the request, if the broker lists no version of it that this client speaks.
  std::string_view unlisted_request{};

  ClientError() = default;
  /// Wraps an error that occurred before anything was sent, such as bad arguments, no memory or no
  /// connection.
  ClientError(Error error)
      : transport(std::move(error)) {
  }  // NOLINT(google-explicit-constructor): lets TRY pass errors on
  ClientError(protocol::ErrorCode error_code, std::string error_detail)
      : code(error_code), detail(std::move(error_detail)) {}

  /// Returns the same error. If `maybe` is true, marks it as indefinite: the operation may have
  /// taken effect.
  ClientError indefinite_if(bool maybe) && {
    if (maybe) definite = false;
    return std::move(*this);
  }

  bool is_transport() const { return code == protocol::ErrorCode::none; }
  bool is_cancelled() const { return is_transport() && transport == Errc::cancelled; }
  /// Returns whether a retry may help: the connection broke, or the broker reported a transient
  /// condition.
  bool retriable() const;
  /// Returns whether this client's metadata of the topic are out of date.
  bool wants_metadata() const;
};

/// Returns the name of the broker's code, or else of the transport's, such as "timed_out".
std::string_view code_name(const ClientError& error);

/// Returns text such as "NOT_LEADER_OR_FOLLOWER: orders-3 (outcome unknown)".
std::string to_string(const ClientError& error);

template <class T = void>
using ClientResult = Result<T, ClientError>;

/// Called when value() is used on an error result, which is a bug in this program.
[[noreturn]] void missing_value(const ClientError& error, const char* file, int line);

/// Returns whether the condition is transient, so that clients should retry.
bool is_retriable(protocol::ErrorCode code);

/// Returns whether `code` means that the client asked the wrong broker or has a stale epoch.
bool wants_metadata(protocol::ErrorCode code);

/// Returns whether the records of a produce request that failed with `code` may have been appended,
/// or may still be read by a consumer. The result is true unless brokers are known to return this
/// code before they touch the log.
bool append_may_have_happened(protocol::ErrorCode code);

}  // namespace faultline::client
