// The state that a connection's handle, writer and reader share. Only connection*.cc may use this
// header.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/catalog/counters.h"
#include "broker/client/connection.h"
#include "runtime/sync.h"

namespace faultline::client {

/// A waiting call, which is stored on the stack of its fiber.
struct Connection::Call {
  Event done;
  bool was_written = false;  // Whether any part of the request may have reached the broker.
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

  Core(const Env& own_env, std::unique_ptr<Stream> connected,
       const ConnectionConfig& connection_config)
      : env(own_env),
        clock(env.clock),
        trace(env.trace),
        config(connection_config),
        stream(std::move(connected)) {}

  /// Ends the connection: every call fails and both fibers end. Only the first error is kept.
  void fail(const Error& error);
  /// Records that the fiber of `call` has stopped waiting. Removes the request if it has not been
  /// written yet.
  void abandon(const Call& call);
  /// Hands `frame` to the oldest call in flight.
  Result<> deliver(const Slice& frame);
  void write_loop();
  void read_loop();

  // These members never change.
  const Env env;
  Clock& clock;
  Trace& trace;
  const ConnectionConfig config;
  const std::unique_ptr<Stream> stream;
  // These members never change after version negotiation.
  /// The version range that both sides support, indexed by API key.
  std::vector<std::optional<std::pair<protocol::Version, protocol::Version>>> common_versions;
  // These members change, and exist only in memory.
  std::optional<Error> broken;
  std::deque<Queued> queued;
  std::deque<InFlight> in_flight;
  /// The calls that expect no response. They complete when the current write ends.
  std::vector<Call*> unanswered;
  Condition queued_changed;
  std::int32_t last_correlation_id = first_value(counters::correlation_id, 0);
  /// The last ConnectionConfig::history that the broker has certainly received.
  Slice shown_history;
  Time renewal_due = no_deadline;  // The time when the login must be renewed.
  Mutex renewing;
  /// The number of calls that are waiting for the renewal or performing it.
  std::int32_t calls_before_renewal = 0;
};

}  // namespace faultline::client
