#include "broker/server/connection_server.h"

#include <algorithm>

#include "broker/config/listeners.h"
#include "runtime/companions.h"

namespace faultline {
namespace {

constexpr TracePoint listening{"server.listening", TraceLevel::info};
constexpr TracePoint closing_all{"server.stopping", TraceLevel::info};
constexpr TracePoint accept_failed{"server.accept_failed", TraceLevel::warning};

// A connection can have this many started requests without a response. Further requests wait in the
// socket.
constexpr std::size_t requests_in_flight_max = 64;
// The pause when no file descriptors are left. It is short, because connections close all the time.
constexpr Duration accept_pause = 100ms;
// The longest time that a stalled client may delay a shutdown, or hold memory that other requests
// need. It is well below the 30 s that clients wait for a response.
constexpr Duration stalled_peer_timeout = 5s;
// By default, clients wait this long for a response (request.timeout.ms), and then retry on another
// connection.
constexpr Duration slow_peer_timeout = 30s;
// A client has this long to notice that the connection has ended.
constexpr Duration linger_time = 1s;

}  // namespace

ConnectionServer::ConnectionServer(Env& env, const BrokerConfig& config, RequestStarter& starter,
                                   ClientGate& gate, Admission& admission)
    : env_(env),
      config_(config),
      starter_(starter),
      gate_(gate),
      admission_(admission),
      serving_(env.tasks) {}

Result<Endpoint> ConnectionServer::listen(const std::string& name, const Endpoint& endpoint,
                                          const ListenerTls& tls) {
  std::unique_ptr<SaslListener> sasl;
  if (uses_sasl(TRY(security_protocol_of(config_, name))))
    sasl = TRY(SaslListener::open(env_, config_, name));
  std::unique_ptr<Listener> socket = TRY(env_.network.listen(endpoint));
  const std::string address = to_string(socket->local());
  env_.trace.emit(listening, {{"listener", name}, {"address", address}});
  if (Meters* meters = starter_.meters()) meters->connections.try_emplace(name, 0);
  listeners_.push_back({name, std::move(socket), std::move(sasl), tls.context_of(name)});
  return listeners_.back().socket->local();
}

Result<> ConnectionServer::run() {
  // A dedicated controller has no registration that would show it that it has caught up. It asks
  // now, so that it can still serve its first client after the quorum has lost its leader.
  TaskGroup catching_up(env_.tasks);
  const bool has_credentials = std::ranges::any_of(listeners_, [](const NamedListener& listener) {
    return listener.sasl != nullptr || listener.tls != nullptr;
  });
  if (!config_.has_broker_role() && has_credentials) {
    catching_up.spawn("client gate", [this] {
      while (!gate_.wait_for_credentials() && sleep_until(after(env_.clock.now(), accept_pause))) {
      }
    });
  }

  Companions acceptors(env_.tasks);
  for (const NamedListener& listener : listeners_)
    acceptors.start("acceptor", [this, &listener] { return accept_from(listener); });
  const Result<> waited = acceptors.wait();
  const Result<> ended = acceptors.end();

  stop();
  env_.trace.emit(closing_all, {{"connections", connections_.size()}});
  for (const auto& [number, connection] : connections_) connection->stop_reading();
  serving_.join();
  return waited ? ended : waited;
}

Result<> ConnectionServer::accept_from(const NamedListener& listener) {
  // The quorum's port cannot wait, because the metadata arrive through it.
  while (!stopping_ && !starter_.is_for_nodes() && TRY(gate_.defers_handshakes(listener.name))) {
  }

  while (!stopping_) {
    Result<std::unique_ptr<Stream>> accepted = listener.socket->accept(no_deadline);
    if (accepted) {
      serve(std::move(*accepted), listener);
    } else if (accepted.error() == Errc::cancelled || accepted.error() == Errc::closed) {
      if (!stopping_) return accepted.error();
    } else {
      env_.trace.emit(accept_failed, {{"error", to_string(accepted.error().code)}});
      TRY(sleep_until(after(env_.clock.now(), accept_pause)));
    }
  }
  return {};
}

void ConnectionServer::stop() {
  stopping_ = true;
  for (const NamedListener& listener : listeners_) listener.socket->close();
}

void ConnectionServer::serve(std::unique_ptr<Stream> stream, const NamedListener& listener) {
  if (!admission_.wait_for_capacity()) return;
  serving_.spawn(
      "connection",
      [this, &listener, held = std::make_shared<std::unique_ptr<Stream>>(std::move(stream))] {
        // A connection that was accepted during shutdown would miss the call to stop.
        if (stopping_) return;
        tls::TlsStream* const secure =
            listener.tls != nullptr ? listener.tls->accept(*held) : nullptr;
        Connection connection(env_, std::move(*held), starter_, gate_, admission_, limits(),
                              listener.name, listener.sasl.get());

        const std::uint64_t number = next_connection_++;
        connections_.emplace(number, &connection);
        Meters* const meters = starter_.meters();
        if (meters != nullptr) ++meters->connections[listener.name];
        connection.run(secure);
        if (meters != nullptr) --meters->connections[listener.name];
        connections_.erase(number);
      });
}

ConnectionLimits ConnectionServer::limits() const {
  return {
      .frame = {.frame_bytes_max = config_.socket_request_max_bytes,
                .idle_timeout = std::chrono::milliseconds(config_.connections_max_idle_ms),
                .receive_timeout = std::chrono::milliseconds(config_.request_receive_timeout_ms)},
      .requests_in_flight_max = requests_in_flight_max,
      .request_elements_max = static_cast<std::size_t>(config_.max_request_elements),
      .send_timeout = std::chrono::milliseconds(config_.connections_max_idle_ms),
      .contended_timeout = stalled_peer_timeout,
      .contended_send_timeout = slow_peer_timeout,
      .linger = linger_time};
}

}  // namespace faultline
