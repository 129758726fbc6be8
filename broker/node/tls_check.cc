#include "broker/node/tls_check.h"

#include <algorithm>
#include <iterator>

#include "broker/client/connection.h"
#include "broker/client/software.h"
#include "broker/node/broker.h"
#include "broker/protocol/messages/api_versions.h"

namespace faultline {
namespace {

using protocol::TlsFinding;

constexpr Duration tls_check_pause = 50ms;
constexpr Duration tls_check_time_max = 10s;

/// A listener of another node that this node connects to, now or after an election.
struct TlsPeer {
  std::int32_t id = 0;
  Endpoint address;
  std::string listener;
  bool serves_clients = true;
};

/// One run of the check.
class TlsCheckRun {
 public:
  TlsCheckRun(Env& env, Broker& broker, Time deadline)
      : env_(env), broker_(broker), tls_(broker.tls()), deadline_(deadline) {}

  void add(TlsFinding::Kind kind, std::int32_t peer, const std::string& listener, std::string files,
           std::string why) {
    report_.findings.push_back({static_cast<std::int8_t>(kind), broker_.node_id(), peer, listener,
                                std::move(files), std::move(why)});
  }

  /// Compares the stores in use with those of `next`. A node starts with the stores of its
  /// properties, and needs them to reach the metadata that may name other ones.
  Result<> look_ahead(const BrokerConfig& next) {
    const std::map<std::string, tls::Role> listeners = TRY(listeners_with_tls(next));
    for (const auto& [listener, context] : tls_.contexts()) {
      if (!listeners.contains(listener)) report_end_of_tls(listener, *context);
    }

    for (const auto& [listener, role] : listeners) {
      const Result<tls::Settings> settings = tls_settings_of(next, listener, {});
      if (settings) {
        compare_stores(listener, role, *settings);
      } else {
        add(TlsFinding::Kind::unusable_store, -1, listener, "its properties",
            settings.error().detail);
      }
    }
    return {};
  }

  /// Reports the stores that the metadata name, and that the node has refused. No start loads them.
  void check_dynamic_stores() {
    for (const auto& [listener, context] : tls_.contexts()) {
      const tls::Settings named = *tls_settings_of(broker_.config(), listener, tls_.values());
      if (named == *tls_settings_of(broker_.config(), listener, {})) continue;
      if (const Result<> checked = context->check(named); !checked) {
        add(TlsFinding::Kind::different_store, -1, listener, tls::files_of(named),
            checked.error().detail);
      }
    }
  }

  void connect_to_peers(bool includes_controllers) {
    const std::vector<TlsPeer> all = peers();
    TaskGroup probes(env_.tasks);
    for (const TlsPeer& peer : all) {
      const std::string own = tls_.own_listener_for(peer.listener);
      const tls::Context* const running = tls_.context_of(own);
      if (running == nullptr) continue;
      probes.spawn("tls check", [this, &peer, own, running, includes_controllers] {
        probe(peer, own, *running, TlsFinding::Kind::refused_now,
              includes_controllers && !peer.serves_clients);
      });

      const auto next = next_contexts_.find(own);
      if (next == next_contexts_.end()) continue;
      probes.spawn("tls check", [this, &peer, own, context = next->second.get()] {
        probe(peer, own, *context, TlsFinding::Kind::refused_after_start, false);
      });
    }
    probes.join();
  }

  protocol::TlsReport finish() {
    if (tls_.is_used()) report_.nodes.push_back(broker_.node_id());
    return std::move(report_);
  }

 private:
  /// The other nodes shut out a node without TLS, unless the cluster is still being moved to TLS.
  void report_end_of_tls(const std::string& listener, const tls::Context& running) {
    const bool connects_nodes = std::ranges::any_of(peers(), [&](const TlsPeer& peer) {
      return tls_.own_listener_for(peer.listener) == listener;
    });
    const bool is_shut_out = connects_nodes && !running.settings().allows_plaintext;
    add(is_shut_out ? TlsFinding::Kind::unusable_store : TlsFinding::Kind::different_store, -1,
        listener, "its properties", "they have no TLS for this listener any more");
  }

  void compare_stores(const std::string& listener, tls::Role role, const tls::Settings& settings) {
    const std::string files = tls::files_of(settings);
    const tls::Context* const running = tls_.context_of(listener);
    if (running == nullptr) {
      if (const auto opened = tls::Context::open(env_, role, settings); !opened)
        add(TlsFinding::Kind::unusable_store, -1, listener, files, opened.error().detail);
      return;
    }

    std::optional<tls::NextStart> next = running->next_start(settings);
    if (!next) return;
    add(next->is_unusable ? TlsFinding::Kind::unusable_store : TlsFinding::Kind::different_store,
        -1, listener, files, next->why);
    if (!next->is_unusable) next_contexts_[listener] = std::move(next->context);
  }

  /// The result includes this node, whose entries have the names under which it is reached.
  std::vector<TlsPeer> nodes() const {
    std::vector<TlsPeer> all;
    const metadata::ClusterImage& image = broker_.image();
    for (const raft::Voter& voter : broker_.quorum().core().voters()) {
      const std::int32_t id = voter.key.node.value();
      if (const Result<Endpoint> address = parse_endpoint(voter.endpoint))
        all.push_back({id, *address, controller_listener_name(broker_.config()), image.active(id)});
    }
    if (!broker_.config().has_broker_role()) return all;

    for (const auto& [id, record] : image.brokers()) {
      if (record.fenced || record.endpoints.empty()) continue;
      const metadata::Endpoint& first = record.endpoints.front();
      all.push_back({id, {first.host, first.port}, first.listener});
    }
    return all;
  }

  std::vector<TlsPeer> peers() const {
    std::vector<TlsPeer> others = nodes();
    std::erase_if(others, [&](const TlsPeer& node) { return node.id == broker_.node_id(); });
    return others;
  }

  /// Offers nothing if no node connects to this node's `listener`.
  protocol::TlsOffer offer_of(const std::string& listener, const tls::Context& context) const {
    // A node that is about to move will be reached under another name than the metadata have.
    const bool moves =
        context.settings().own_hosts != tls_.context_of(listener)->settings().own_hosts;
    for (const TlsPeer& node : nodes()) {
      if (node.id == broker_.node_id() && node.listener == listener)
        return {listener, moves ? "" : node.address.host, context.chain_as_pem()};
    }
    return {};
  }

  /// Sends `request` on a new connection. If that fails because of TLS, `is_refused` becomes true.
  client::ClientResult<protocol::ApiVersionsResponse> call_anew(
      const TlsPeer& peer, const tls::Context& context, const protocol::ApiVersionsRequest& request,
      bool& is_refused) {
    bool is_connected = false;
    const quorum::Dial dial = [&](const Endpoint& address, Time deadline) {
      Result<std::unique_ptr<Stream>> stream = tls_.connect(context, address, deadline);
      is_connected = stream.has_value();
      is_refused = stream.error() == Errc::invalid_argument;
      return stream;
    };
    const client::OpenStream as_node = [&](const Endpoint& address, Time deadline) {
      return broker_.quorum().authenticator().connect(peer.id, address, deadline, dial);
    };
    client::ConnectionConfig config;
    config.client_id = "tls-check";

    TaskGroup fibers(env_.tasks);
    const auto connection =
        client::Connection::open(env_, fibers, peer.address, config, deadline_, as_node);
    if (connection) return (*connection)->call(request, {.deadline = deadline_});
    // In TLS 1.3, the client's handshake ends before the server has checked the client's
    // certificate. The server's alert then breaks the first read.
    if (is_connected) is_refused = connection.error().transport == Errc::connection_reset;
    return connection.error();
  }

  void probe(const TlsPeer& peer, const std::string& own, const tls::Context& context,
             TlsFinding::Kind kind, bool wants_report) {
    protocol::ApiVersionsRequest request{client::software_name, client::software_version};
    request.tls_offer = offer_of(own, context);
    if (wants_report) {
      const std::int64_t left_ms = (deadline_ - env_.clock.now()) / 1ms;
      request.tls_check.timeout_ms =
          static_cast<std::int32_t>(std::max<std::int64_t>(left_ms / 2, 1));
    }

    // A process that ends also resets its connections, but it accepts no second one.
    bool is_refused = false;
    auto response = call_anew(peer, context, request, is_refused);
    if (is_refused) response = call_anew(peer, context, request, is_refused);

    const std::string files = tls::files_of(context.settings());
    if (!response) {
      const std::string& detail = response.error().transport.detail;
      add(is_refused ? kind : TlsFinding::Kind::not_checked, peer.id, own, files,
          detail.empty() ? to_string(response.error()) : detail);
      return;
    }
    if (!response->tls_refusal.empty()) add(kind, peer.id, own, files, response->tls_refusal);
    if (!wants_report) return;

    const protocol::TlsReport& theirs = response->tls_report;
    std::ranges::copy(theirs.nodes, std::back_inserter(report_.nodes));
    std::ranges::copy(theirs.findings, std::back_inserter(report_.findings));
  }

  Env& env_;
  Broker& broker_;
  const ListenerTls& tls_;
  const Time deadline_;
  /// What each listener would have after a restart, if that differs and has passed its own checks.
  std::map<std::string, std::unique_ptr<tls::Context>> next_contexts_;
  protocol::TlsReport report_;
};

}  // namespace

protocol::TlsReport TlsCheck::run(const protocol::TlsCheckRequest& request) {
  if (request.timeout_ms <= 0) return {};
  const Duration timeout =
      std::min<Duration>(std::chrono::milliseconds(request.timeout_ms), tls_check_time_max);
  const Time deadline = after(env_.clock.now(), timeout);
  TlsCheckRun check(env_, broker_, deadline);

  const Result<Mutex::Guard> guard = running_.lock(deadline);
  if (!guard || !sleep_until(next_run_at_)) {
    check.add(TlsFinding::Kind::not_checked, -1, "", "", "the node is busy with other checks");
    return check.finish();
  }

  const bool has_tls = broker_.tls().is_used();
  broker_.tls().refresh();
  const Result<BrokerConfig> next = read_config_ ? read_config_() : broker_.config();
  if (const Result<> looked = next ? check.look_ahead(*next) : next.error(); !looked && has_tls) {
    // The error of a line that does not parse is left out, because it may quote a key or a
    // password.
    check.add(TlsFinding::Kind::not_checked, -1, "", "",
              "its present properties cannot be used" + (next ? ": " + looked.error().detail : ""));
    static_cast<void>(check.look_ahead(broker_.config()));
  }
  check.check_dynamic_stores();
  check.connect_to_peers(request.includes_controllers);

  if (has_tls) next_run_at_ = after(env_.clock.now(), tls_check_pause);
  return check.finish();
}

std::string TlsCheck::refusal_of(const protocol::TlsOffer& offer) const {
  if (offer.chain.empty()) return {};
  const ListenerTls& tls = broker_.tls();
  const tls::Context* const context = tls.context_of(tls.own_listener_for(offer.listener));
  return context == nullptr ? "" : context->check_server(offer.chain, offer.host).error().detail;
}

}  // namespace faultline
