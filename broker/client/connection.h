// Connection: one connection to a broker. It first agrees on versions; then any number of fibers can call at the same time.
//
// Requests leave in the order of the calls and brokers answer in that order, so the oldest call in flight owns the next frame;
// the correlation id only confirms it. One fiber writes and one reads. They live in the caller's group and share the state of the
// connection with the handle, so that no destructor here has to wait for them.
//
//   deadline         of a call: the call fails, the connection stays, and a late response is dropped
//   request_timeout  no response for so long: the connection is closed, as Kafka's own client does. A missing response also
//                    delays all later ones, and a half-open connection can only be found in this way
//   broken           every call in flight fails; the error is definite for those of which no byte was written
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

/// For calls that need no particular version.
inline constexpr protocol::Version highest_version = protocol::never;

struct CallOptions {
  Time deadline = no_deadline;
  protocol::Version version_max = highest_version;  // the highest version that can carry the message
  Duration broker_may_wait{};                       // how long the broker was asked to hold the response back
};

/// Opens the stream of a connection in place of Network::connect: brokers authenticate each other first.
using OpenStream = std::function<Result<std::unique_ptr<Stream>>(const Endpoint&, Time deadline)>;

class Connection {
 public:
  /// Connects, agrees on versions and logs in. `group` must be cancelled before `env` goes away.
  ///
  /// Suspends. Errors: as Network::connect; unsupported (the broker's ApiVersions makes no sense); timed_out; cancelled;
  /// SASL_AUTHENTICATION_FAILED, UNSUPPORTED_SASL_MECHANISM, ILLEGAL_SASL_STATE.
  static ClientResult<std::unique_ptr<Connection>> open(const Env& env, TaskGroup& group, const Endpoint& broker,
                                                        const ConnectionConfig& config, Time deadline,
                                                        const OpenStream& open_stream = {});
  /// Breaks the connection; calls in flight fail with `closed`.
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Sends `request` in the highest common version and returns the response. The broker's error codes are in the
  /// response. Suspends.
  ///
  /// Errors: unsupported (no common version; definite); timed_out, cancelled, connection_reset,
  /// closed, malformed, ... Each of these errors says whether the request may have reached the
  /// broker.
  template <class Request>
  ClientResult<ResponseTo<Request>> call(const Request& request, const CallOptions& options) {
    const protocol::Version version = TRY(version_of(Request::api_key, options.version_max));
    const Slice body = TRY(call(Request::api_key, version, codec::wire_type<Request>(), &request, options));
    Result<ResponseTo<Request>> response = protocol::decode<ResponseTo<Request>>(body, version);
    if (!response) return not_understood(Request::api_key, response.error());
    return *std::move(response);
  }

  /// Like call() above, but sends a request of `type` in exactly this version. Returns: the body of
  /// the response.
  ClientResult<Slice> call(protocol::ApiKey key, protocol::Version version, const codec::WireType& type, const void* request,
                           const CallOptions& options);

  /// Sends a request that the broker does not answer (Produce with acks=0). Suspends until it is written.
  template <class Request>
  ClientResult<> send_only(const Request& request, const CallOptions& options) {
    const protocol::Version version = TRY(version_of(Request::api_key, options.version_max));
    const std::int32_t correlation_id = next_correlation_id();
    TRY(exchange({Request::api_key, version, correlation_id, false},
                 protocol::request_frame(correlation_id, client_id(), version, request), options));
    return {};
  }

  /// The version in which call() would send. Errors: unsupported.
  ClientResult<protocol::Version> version_of(protocol::ApiKey key, protocol::Version version_max = highest_version) const;

  /// False after any failure: open another connection.
  bool usable() const;
  const Endpoint& peer() const;

 private:
  struct Core;
  struct Call;
  struct Sent {
    protocol::ApiKey key;
    protocol::Version version;
    std::int32_t correlation_id;
    bool is_answered = true;
  };

  explicit Connection(std::shared_ptr<Core> core);

  ClientResult<> agree_on_versions(Time deadline);
  ClientResult<> log_in(Time deadline);
  ClientResult<> renew_login(Time deadline);
  ClientResult<protocol::Version> try_version(protocol::Version version, Time deadline);
  ClientResult<Slice> exchange(const Sent& sent, std::vector<Slice> frame, const CallOptions& options);
  ClientError not_understood(protocol::ApiKey key, const Error& error);
  std::int32_t next_correlation_id();
  const std::string& client_id() const;

  std::shared_ptr<Core> core_;  // shared with the two fibers, which may briefly outlive this object
};

}  // namespace faultline::client
