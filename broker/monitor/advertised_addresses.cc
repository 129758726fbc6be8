#include "broker/monitor/advertised_addresses.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/client/responder.h"
#include "broker/protocol/messages/metadata.h"

namespace faultline {
namespace {

constexpr TracePoint address_taken{"node.advertised_address_taken", TraceLevel::error};
constexpr TracePoint address_confirmed{"node.advertised_address_confirmed", TraceLevel::notice};

constexpr Duration dial_timeout = 3s;
constexpr Duration first_dial_pause = 250ms;
constexpr Duration dial_pause_max = 2s;
// A server that does not identify itself may log each attempt, for example as a failed handshake.
constexpr Duration unknown_server_pause_max = 1h;

/// Returns whether the stream has reached the socket that `bound` describes on this machine.
bool ends_at(const Stream& stream, const Endpoint& bound) {
  const bool is_wildcard = bound.host == "0.0.0.0" || bound.host == "::";
  return stream.peer() == Endpoint{is_wildcard ? stream.local().host : bound.host, bound.port};
}

}  // namespace

Result<> AdvertisedAddresses::run(Broker& broker) {
  TaskGroup watching(env_.tasks);
  for (const ListenerConfig& listener : broker.listeners()) {
    if (listener.advertised == listener.bound) continue;  // This process holds that socket.
    unconfirmed_[listener.name] = listener.advertised;
    watching.spawn("advertised address", [this, &broker, listener] { watch(broker, listener); });
  }
  return sleep_until(no_deadline);
}

/// Returns when this broker responds at the listener's address, or when the fiber is cancelled.
void AdvertisedAddresses::watch(Broker& broker, const ListenerConfig& listener) {
  const std::string address = to_string(listener.advertised);
  for (Duration pause = first_dial_pause;; pause *= 2) {
    const Attempt attempt = dial(broker, listener);
    if (attempt.found == Found::this_broker) break;

    if (attempt.found == Found::another_broker && !conflicts_.contains(listener.name)) {
      const std::string why =
          fmt::format("broker {} advertises {} for its listener {}, but {} responds there",
                      broker.node_id(), address, listener.name, attempt.responder);
      env_.trace.emit(address_taken,
                      {{"why", why},
                       {"effect", "this broker stays fenced"},
                       {"fix", "correct advertised.listeners, and restart this broker"}});
      conflicts_[listener.name] = why;
      broker.lifecycle().stay_fenced(true);
    }

    const bool is_unknown = attempt.found == Found::unknown_server;
    pause = std::min(pause, is_unknown ? unknown_server_pause_max : dial_pause_max);
    if (!sleep_until(after(env_.clock.now(), pause))) return;
  }

  unconfirmed_.erase(listener.name);
  if (conflicts_.erase(listener.name) > 0)
    env_.trace.emit(address_confirmed, {{"listener", listener.name}, {"address", address}});
  broker.lifecycle().stay_fenced(!conflicts_.empty());
}

AdvertisedAddresses::Attempt AdvertisedAddresses::dial(Broker& broker,
                                                       const ListenerConfig& listener) {
  const Time deadline = after(env_.clock.now(), dial_timeout);
  Result<std::unique_ptr<Stream>> stream = env_.network.connect(listener.advertised, deadline);
  if (!stream) return {Found::nothing};
  if (ends_at(**stream, listener.bound)) return {Found::this_broker};

  const auto open_stream = [&](const Endpoint& at, Time until) -> Result<std::unique_ptr<Stream>> {
    const tls::Context* const context = broker.tls().context_of(listener.name);
    if (context == nullptr) return std::move(stream);
    return context->connect(*std::move(stream), at.host, until);
  };
  client::ConnectionConfig config;
  config.client_id = "broker-" + std::to_string(broker.node_id());
  TaskGroup fibers(env_.tasks);
  const auto connection =
      client::Connection::open(env_, fibers, listener.advertised, config, deadline, open_stream);
  return connection ? ask(broker, **connection, deadline) : Attempt{Found::unknown_server};
}

// Only evidence of another broker counts. A response without an identity may come from this broker,
// through a proxy that drops tagged fields.
AdvertisedAddresses::Attempt AdvertisedAddresses::ask(Broker& broker,
                                                      client::Connection& connection,
                                                      Time deadline) {
  std::vector<std::int32_t> ids{broker.node_id()};
  for (const auto& [id, record] : broker.image().brokers()) {
    if (id != broker.node_id()) ids.push_back(id);
  }
  const auto responder = client::identify_responder(connection, ids, deadline);
  if (!responder) return {Found::unknown_server};

  if (responder->process_id == broker.process_id()) return {Found::this_broker};
  const bool has_own_id = responder->node_id == broker.node_id();
  if (responder->node_id && (responder->process_id || !has_own_id)) {
    return {Found::another_broker,
            fmt::format("another process, with the node id {},", *responder->node_id)};
  }

  protocol::MetadataRequest request;
  request.topics.emplace();
  const auto metadata = connection.call(request, {.deadline = deadline});
  if (!metadata || !metadata->cluster_id) return {Found::unknown_server};
  if (*metadata->cluster_id != broker.cluster_id())
    return {Found::another_broker, "a broker of another cluster"};
  return {has_own_id ? Found::this_broker : Found::unknown_server};
}

std::vector<raft::NodeProblem> AdvertisedAddresses::findings(const Broker& broker) const {
  std::vector<raft::NodeProblem> found;
  const auto add = [&](std::string what) {
    found.push_back({raft::NodeProblem::Kind::wrong_advertised_address,
                     raft::NodeId(broker.node_id()), std::move(what)});
  };
  for (const auto& [listener, why] : conflicts_) add(why + ", so it stays fenced");

  for (const auto& [listener, address] : unconfirmed_) {
    const auto is_same = [&own = address](const metadata::Endpoint& other) {
      return other.host == own.host && other.port == own.port;
    };
    for (const auto& [id, other] : broker.image().brokers()) {
      if (id == broker.node_id() || other.fenced || conflicts_.contains(listener)) continue;
      if (std::ranges::none_of(other.endpoints, is_same)) continue;
      add(fmt::format("broker {} advertises {} for its listener {}, and so does broker {}",
                      broker.node_id(), to_string(address), listener, id));
    }
  }
  return found;
}

}  // namespace faultline
