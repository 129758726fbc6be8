// Connection is one connection to a broker. It first negotiates API versions. After that, any
// number of fibers can make calls at the same time.
//
// Requests are sent in call order and brokers respond in the same order, so the next frame belongs
// to the oldest call in flight. The correlation id only confirms the match. One fiber writes and
// another fiber reads. Both run in the caller's task group and share the connection's state with
// the handle, so that no destructor here has to wait for them.
//
// A call can fail in three ways:
// - Its deadline passes. The connection stays open, and a late response is dropped.
// - No response arrives within `request_timeout`. The connection is closed, as in Kafka's own
//   client. A missing response blocks all later ones, and only a timeout can detect a half-open
//   connection.
// - The connection breaks, which fails every pending call. The error is definite if no byte of the
//   request was written.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/slice.h"
#include "broker/client/calls.h"
#include "broker/client/config.h"
#include "broker/client/error.h"
#include "broker/protocol/frame.h"
#include "runtime/env.h"

namespace faultline::client {

/// The version limit for calls that need no particular version.
inline constexpr protocol::Version highest_version = protocol::never;

struct CallOptions {
  Time deadline = no_deadline;
  /// The highest version that can carry the message.
  protocol::Version version_max = highest_version;
  /// The time for which the request allows the broker to delay its response.
  Duration broker_may_wait{};
};

/// Opens the stream of a connection instead of Network::connect. Brokers use this hook to
/// authenticate each other first.
using OpenStream = std::function<Result<std::unique_ptr<Stream>>(const Endpoint&, Time deadline)>;

class Connection {
 public:
  /// Connects, negotiates API versions and logs in. `group` must be cancelled before `env` is
  /// destroyed.
  ///
  /// Suspends. Errors: as Network::connect; unsupported (the broker's ApiVersions makes no sense);
  /// timed_out; cancelled; SASL_AUTHENTICATION_FAILED, UNSUPPORTED_SASL_MECHANISM,
  /// ILLEGAL_SASL_STATE.
  static ClientResult<std::unique_ptr<Connection>> open(const Env& env, TaskGroup& group,
                                                        const Endpoint& broker,
                                                        const ConnectionConfig& config,
                                                        Time deadline,
                                                        const OpenStream& open_stream = {});
  /// Breaks the connection; calls in flight fail with `closed`.
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Sends `request` in the highest common version and returns the response. The broker's error
  /// codes are in the response. Suspends.
  ///
  /// Errors: unsupported (no common version; definite); timed_out, cancelled, connection_reset,
  /// closed, malformed, ... Each of these errors says whether the request may have reached the
  /// broker.
  template <class Request>
  ClientResult<ResponseTo<Request>> call(const Request& request, const CallOptions& options) {
    const protocol::Version version = TRY(version_of(Request::api_key, options.version_max));
    const Slice body =
        TRY(call(Request::api_key, version, codec::wire_type<Request>(), &request, options));
    Result<ResponseTo<Request>> response = protocol::decode<ResponseTo<Request>>(body, version);
    if (!response) return not_understood(Request::api_key, response.error());
    return *std::move(response);
  }

  /// Like call() above, but sends a request of `type` in exactly this version. Returns: the body of
  /// the response.
  ClientResult<Slice> call(protocol::ApiKey key, protocol::Version version,
                           const codec::WireType& type, const void* request,
                           const CallOptions& options);

  /// Sends a request that has no response (Produce with acks=0). Suspends until the request is
  /// written.
  template <class Request>
  ClientResult<> send_only(const Request& request, const CallOptions& options) {
    const protocol::Version version = TRY(version_of(Request::api_key, options.version_max));
    const std::int32_t correlation_id = next_correlation_id();
    TRY(exchange({Request::api_key, version, correlation_id, false},
                 protocol::request_frame(correlation_id, client_id(), version, request), options));
    return {};
  }

  /// Returns the version that call() would use. Errors: unsupported.
  ClientResult<protocol::Version> version_of(protocol::ApiKey key,
                                             protocol::Version version_max = highest_version) const;

  /// Returns false after any failure. The caller must then open a new connection.
  bool usable() const;
  const Endpoint& peer() const;

 private:
  struct Core;
  struct Call;
  struct Sent {
    protocol::ApiKey key;
    protocol::Version version;
    std::int32_t correlation_id;
    bool has_response = true;
  };

  explicit Connection(std::shared_ptr<Core> core);

  ClientResult<> agree_on_versions(Time deadline);
  ClientResult<> log_in(Time deadline);
  ClientResult<> renew_login(Time deadline);
  ClientResult<protocol::Version> try_version(protocol::Version version, Time deadline);
  ClientResult<Slice> exchange(const Sent& sent, std::vector<Slice> frame,
                               const CallOptions& options);
  ClientError not_understood(protocol::ApiKey key, const Error& error);
  std::int32_t next_correlation_id();
  const std::string& client_id() const;

  /// The state shared with the two fibers, which may briefly outlive this object.
  std::shared_ptr<Core> core_;
};

}  // namespace faultline::client
