// The state that a connection's handle, writer and reader share. Private to connection*.cc.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/client/connection.h"
#include "runtime/sync.h"

namespace faultline::client {

/// A waiting call. It lies on the stack of its fiber.
struct Connection::Call {
  Event done;
  bool was_written = false;  // at least part of the request may have reached the broker
  std::optional<Result<Slice>> response;
};

struct Connection::Core {
  struct Queued {
    Sent sent;
    std::vector<Slice> frame;
    Call* call;
    Time expires;
  };
  /// A request that is written, or being written. `call` is nullptr when its fiber has given up.
  struct InFlight {
    Sent sent;
    Call* call;
    Time expires;
  };

  Core(const Env& own_env, std::unique_ptr<Stream> connected, const ConnectionConfig& connection_config)
      : env(own_env), clock(env.clock), trace(env.trace), config(connection_config), stream(std::move(connected)) {}

  /// Ends the connection: every call fails and both fibers end. Only the first error is kept.
  void fail(const Error& error);
  /// The fiber of `call` gives up. If the request was not written yet, it is removed.
  void abandon(const Call& call);
  /// Hands `frame` to the oldest call in flight.
  Result<> deliver(const Slice& frame);
  void write_loop();
  void read_loop();

  // Constant after construction.
  const Env env;
  Clock& clock;
  Trace& trace;
  const ConnectionConfig config;
  const std::unique_ptr<Stream> stream;
  // Constant after the versions were agreed on.
  std::vector<std::optional<std::pair<protocol::Version, protocol::Version>>> common_versions;  // by the number of the API
  // Volatile.
  std::optional<Error> broken;
  std::deque<Queued> queued;
  std::deque<InFlight> in_flight;
  /// calls that expect no response; they complete when the current write ends
  std::vector<Call*> unanswered;
  Condition queued_changed;
  std::int32_t last_correlation_id = 0;
  Slice shown_history;             // the last ConnectionConfig::history that the broker has certainly got
  Time renewal_due = no_deadline;  // when the login must be renewed
  Mutex renewing;
  std::int32_t calls_before_renewal = 0;  // calls that wait for the renewal or perform it
};

}  // namespace faultline::client
