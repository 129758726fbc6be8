// KeptConnection maintains a connection to one broker. It connects on first use, and reconnects
// with increasing backoff after the connection breaks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>

#include "broker/client/connection.h"
#include "runtime/backoff.h"
#include "runtime/sync.h"

namespace faultline::client {

class KeptConnection {
 public:
  KeptConnection() = default;
  KeptConnection(const KeptConnection&) = delete;
  KeptConnection& operator=(const KeptConnection&) = delete;

  /// The state that all connections of one client share.
  struct Shared {
    const Env& env;
    TaskGroup& tasks;  // The fibers of the connections.
    const ConnectionConfig& config;
    Backoff& reconnect;
    OpenStream open_stream = {};
  };

  /// Returns the open connection, or connects to the broker's current address, `endpoint_of()`.
  /// Suspends, unless a connection is open.
  /// Errors: those of `endpoint_of` and of Connection::open; timed_out (the pause after the last
  /// failure is not over).
  template <class EndpointOf>
  ClientResult<std::shared_ptr<Connection>> get(const Shared& shared, EndpointOf&& endpoint_of,
                                                Time deadline) {
    Clock& clock = shared.env.clock;
    if (is_good(TRY(endpoint_of())) && not_before_ <= clock.now()) return connection_;
    const Mutex::Guard guard = TRY(opening_.lock(deadline));
    if (not_before_ > clock.now()) {
      TRY(sleep_until(std::min(not_before_, deadline)));
      if (not_before_ > clock.now())
        return Error(Errc::timed_out, "waiting to connect again to " + to_string(endpoint_));
    }
    const Endpoint endpoint = TRY(endpoint_of());
    if (!is_good(endpoint)) TRY(open(shared, endpoint, deadline));
    return connection_;
  }

  /// Returns the number of failed attempts to connect. A caller that knows several addresses takes
  /// the next one after each failure.
  std::uint32_t missed() const { return missed_; }
  bool usable() const { return connection_ != nullptr && connection_->usable(); }
  /// Returns the open connection, or nullptr.
  std::shared_ptr<Connection> current() const { return usable() ? connection_ : nullptr; }
  /// Delays further requests until `time`, because the broker has asked for a pause.
  void pause_until(Time time) { not_before_ = std::max(not_before_, time); }

 private:
  bool is_good(const Endpoint& endpoint) const { return usable() && endpoint_ == endpoint; }
  ClientResult<> open(const Shared& shared, const Endpoint& endpoint, Time deadline);

  /// Calls in flight share the connection, and keep it alive when it is replaced.
  std::shared_ptr<Connection> connection_;
  Endpoint endpoint_;  // The address to which the connection was opened.
  Mutex opening_;
  std::uint32_t failures_ = 0;  // The number of failures since the last success.
  std::uint32_t missed_ = 0;
  Time not_before_{};
};

}  // namespace faultline::client
