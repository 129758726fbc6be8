#include "broker/node/listener_tls.h"

#include <algorithm>

#include "base/text.h"
#include "broker/config/listeners.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

constexpr TracePoint plaintext_allowed{"tls.plaintext_allowed", TraceLevel::warning};
constexpr TracePoint connect_refused{"tls.connect_failed", TraceLevel::warning};
constexpr TracePoint unfit_certificate{"tls.unfit_certificate", TraceLevel::warning};
constexpr TracePoint trust_store_missing{"tls.trust_store_missing", TraceLevel::error};
constexpr TracePoint quorum_port_open{"auth.quorum_port_open", TraceLevel::warning};

Error listener_error(const std::string& listener, const Error& error) {
  return {Errc::invalid_argument, "TLS of the listener " + listener + ": " + error.detail};
}

/// Copies the entries whose keys begin with `prefix`, and removes the prefix. A store that is given
/// as text replaces a store file that was set earlier.
template <class Entries>
void overlay(tls::Properties& properties, const Entries& entries, const std::string& prefix,
             bool only_stores) {
  for (const auto& [text_key, file_key] :
       {std::pair{"ssl.keystore.key", "ssl.keystore.location"},
        std::pair{"ssl.truststore.certificates", "ssl.truststore.location"}}) {
    if (entries.contains(prefix + text_key)) properties.erase(file_key);
  }
  for (const auto& [key, value] : entries) {
    if (key.starts_with(prefix) && (!only_stores || is_store_of_listener(key)))
      properties[key.substr(prefix.size())] = value;
  }
}

/// Sets what a new certificate of `listener` must be good for.
Result<> set_uses(const BrokerConfig& config, const std::string& listener,
                  tls::Settings& settings) {
  if (listener == controller_listener_name(config) && !config.is_alone()) {
    settings.is_between_nodes = true;
    const std::map<std::int32_t, Endpoint> voters = TRY(config.bootstrap_servers());
    const auto own = voters.find(config.node_id);
    if (own != voters.end() && config.has_controller_role() && settings.verifies_host)
      settings.own_hosts = {own->second.host};
    return {};
  }

  const std::vector<ListenerConfig> listeners = TRY(client_listeners(config));
  settings.is_between_nodes = !config.is_alone() && listener == listeners.front().name;
  for (const ListenerConfig& each : listeners) {
    if (each.name == listener) settings.own_hosts = {each.advertised.host};
  }
  return {};
}

}  // namespace

Result<std::map<std::string, tls::Role>> listeners_with_tls(const BrokerConfig& config) {
  std::map<std::string, tls::Role> listeners;
  if (config.has_broker_role()) {
    for (const ListenerConfig& listener : TRY(client_listeners(config))) {
      if (protocol::uses_tls(listener.security)) listeners[listener.name] = tls::Role::server;
    }
  }

  const std::string name = controller_listener_name(config);
  if (!config.is_alone() && protocol::uses_tls(TRY(security_protocol_of(config, name))))
    listeners[name] = config.has_controller_role() ? tls::Role::server : tls::Role::client;
  return listeners;
}

Result<tls::Settings> tls_settings_of(const BrokerConfig& config, const std::string& listener,
                                      const metadata::ConfigValues& values) {
  const std::string prefix = "listener.name." + in_lower_case(listener) + ".";
  tls::Properties properties = config.security.reveal();
  // KIP-684: older brokers ignored the unprefixed key on a SASL listener, so their clients have no
  // certificates.
  if (protocol::uses_sasl(TRY(security_protocol_of(config, listener))))
    properties.erase("ssl.client.auth");
  overlay(properties, config.security.reveal(), prefix, false);
  overlay(properties, values, prefix, true);

  tls::Settings settings = TRY(tls::settings_of(properties));
  TRY(set_uses(config, listener, settings));
  return settings;
}

Result<> ListenerTls::add(const std::string& listener, tls::Role role) {
  const Result<tls::Settings> settings = tls_settings_of(config_, listener, {});
  if (!settings) return listener_error(listener, settings.error());
  Result<std::unique_ptr<tls::Context>> context = tls::Context::open(env_, role, *settings);
  if (!context) return listener_error(listener, context.error());

  // The node starts all the same: the other nodes may have other trust stores, and a running node
  // loads the repaired files by itself.
  if (const std::string why = (*context)->own_defect();
      settings->is_between_nodes && !why.empty()) {
    env_.trace.emit(unfit_certificate, {{"listener", listener},
                                        {"files", tls::files_of(*settings)},
                                        {"why", why},
                                        {"effect", "other nodes may refuse this one"}});
  }
  contexts_[listener] = *std::move(context);
  if (settings->allows_plaintext)
    env_.trace.emit(
        plaintext_allowed,
        {{"listener", listener}, {"fix", "remove ssl.allow.plaintext when all peers have TLS"}});
  return {};
}

Result<> ListenerTls::open() {
  if (config_.has_broker_role()) {
    const std::vector<ListenerConfig> listeners = TRY(client_listeners(config_));
    inter_broker_listener_ = listeners.front().name;
    for (const ListenerConfig& listener : listeners) listeners_.insert(listener.name);
  }
  for (const auto& [listener, role] : TRY(listeners_with_tls(config_))) TRY(add(listener, role));
  if (config_.is_alone()) return {};

  listeners_.insert(controller_listener_name(config_));
  return config_.has_broker_role() && config_.has_controller_role() ? check_quorum_port()
                                                                    : Result<>();
}

Result<bool> ListenerTls::needs_credentials(const std::string& listener) const {
  if (protocol::uses_sasl(TRY(security_protocol_of(config_, listener)))) return true;
  const tls::Context* const context = context_of(listener);
  return context != nullptr && context->settings().client_auth == tls::ClientAuth::required &&
         !context->settings().allows_plaintext;
}

/// Warns if a client listener requires credentials but the quorum's listener does not.
Result<> ListenerTls::check_quorum_port() {
  const std::string name = controller_listener_name(config_);
  if (TRY(needs_credentials(name))) return {};
  for (const ListenerConfig& listener : TRY(client_listeners(config_))) {
    if (TRY(needs_credentials(listener.name))) is_quorum_port_open_ = true;
  }
  if (!is_quorum_port_open_) return {};

  const std::string fix = "give that listener TLS, and set listener.name." + in_lower_case(name) +
                          ".ssl.client.auth=required";
  env_.trace.emit(
      quorum_port_open,
      {{"listener", name},
       {"effect", "clients need a login, but the quorum's port describes the cluster to any peer"},
       {"fix", fix}});
  return {};
}

const metadata::ConfigValues& ListenerTls::values() const {
  return image_.config(metadata::ConfigScope::broker, std::to_string(config_.node_id));
}

Result<> ListenerTls::run() {
  for (;;) {
    refresh();
    TRY(sleep_until(after(env_.clock.now(), tls::refresh_interval)));
  }
}

// Store settings accept any text, so tls_settings_of() succeeds as it did in open().
void ListenerTls::refresh() {
  followed_records_ = image_.applied();
  followed_values_ = values();
  for (const auto& [listener, context] : contexts_) {
    const tls::Settings named = *tls_settings_of(config_, listener, values());
    context->refresh(named, listener);
    if (!asks_for_certificates(listener) || context->has_trust_store_of(named)) {
      without_trust_store_.erase(listener);
    } else if (without_trust_store_.insert(listener).second) {
      env_.trace.emit(trust_store_missing,
                      {{"listener", listener},
                       {"files", tls::files_of({.trust = named.trust})},
                       {"effect", "this listener serves no client with a certificate"},
                       {"fix", "repair that trust store, which the cluster's metadata name"}});
    }
  }
}

void ListenerTls::follow_metadata() {
  if (std::exchange(followed_records_, image_.applied()) == image_.applied()) return;
  if (values() != followed_values_) refresh();
}

Result<> ListenerTls::check_client(const std::string& listener, tls::TlsStream& stream) {
  follow_metadata();
  if (without_trust_store_.contains(listener))
    return Error(Errc::invalid_argument, "the trust store that the metadata name is not loaded");
  return context_of(listener)->check_client(stream);
}

bool ListenerTls::lacks_trust_store() {
  if (!is_used()) return false;
  follow_metadata();
  return std::ranges::any_of(without_trust_store_, [this](const std::string& listener) {
    return listener != controller_listener_name(config_);
  });
}

bool ListenerTls::asks_for_certificates(const std::string& listener) const {
  const tls::Context* const context = context_of(listener);
  return context != nullptr && context->settings().client_auth != tls::ClientAuth::none;
}

Result<> ListenerTls::check(const metadata::ConfigValues& values) const {
  for (const auto& [listener, context] : contexts_) {
    const Result<> checked = context->check(TRY(tls_settings_of(config_, listener, values)));
    if (!checked) return listener_error(listener, checked.error());
  }
  return {};
}

const tls::Context* ListenerTls::context_of(const std::string& listener) const {
  const auto found = contexts_.find(listener);
  return found == contexts_.end() ? nullptr : found->second.get();
}

std::string ListenerTls::own_listener_for(const std::string& listener) const {
  return listeners_.contains(listener) ? listener : inter_broker_listener_;
}

Result<std::unique_ptr<Stream>> ListenerTls::connect(const tls::Context& context,
                                                     const Endpoint& peer, Time deadline) const {
  Result<std::unique_ptr<Stream>> stream =
      context.connect(TRY(env_.network.connect(peer, deadline)), peer.host, deadline);
  // A node without TLS closes the connection when it reads the first bytes of a handshake.
  const bool is_closed =
      stream.error() == Errc::truncated || stream.error() == Errc::connection_reset;
  if (is_closed && context.settings().allows_plaintext) return env_.network.connect(peer, deadline);
  return stream;
}

quorum::Dial ListenerTls::dial_to(const std::string& listener) const {
  const tls::Context* const context = context_of(own_listener_for(listener));
  if (context == nullptr) return {};
  return [this, context](const Endpoint& peer, Time deadline) {
    Result<std::unique_ptr<Stream>> stream = connect(*context, peer, deadline);
    if (stream.error() == Errc::invalid_argument || stream.error() == Errc::truncated)
      env_.trace.emit(connect_refused, {{"peer", to_string(peer)}, {"why", stream.error().detail}});
    return stream;
  };
}

}  // namespace faultline
