#include "broker/config/listeners.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "broker/config/value_text.h"

namespace faultline {
namespace {

constexpr std::string_view plaintext = "PLAINTEXT";
constexpr std::string_view all_interfaces = "0.0.0.0";

using Listeners = std::vector<ListenerConfig>;

Error bad_listener(std::string_view key, const std::string& what) {
  return Error(Errc::invalid_argument, std::string(key) + ": " + what);
}

Listeners::iterator find_listener(Listeners& listeners, std::string_view name) {
  return std::ranges::find(listeners, name, &ListenerConfig::name);
}

bool is_controller_listener(const BrokerConfig& config, const ListenerConfig& listener) {
  const std::string names = in_capitals(config.controller_listener_names);
  return std::ranges::count(list_items(names), listener.name) > 0;
}

/// Parses "[NAME://][HOST]:PORT". Without a host, the listener binds to all interfaces and
/// advertises `host_name`.
Result<ListenerConfig> parse_listener(std::string_view text, const std::string& host_name) {
  constexpr std::string_view separator = "://";
  std::string name(plaintext);
  if (const std::size_t end = text.find(separator); end != std::string_view::npos && end > 0) {
    name = in_capitals(text.substr(0, end));
    text.remove_prefix(end + separator.size());
  }

  const bool has_host = text.rfind(':') != 0;
  const Endpoint bound =
      TRY(parse_endpoint(std::string(has_host ? "" : all_interfaces).append(text)));
  return ListenerConfig{name, bound, {has_host ? bound.host : host_name, bound.port}};
}

Result<Listeners> parse_listeners(std::string_view key, std::string_view list,
                                  const std::string& host_name) {
  Listeners listeners;
  for (const std::string_view item : list_items(list)) {
    Result<ListenerConfig> listener = parse_listener(item, host_name);
    if (!listener) return bad_listener(key, listener.error().detail);
    if (find_listener(listeners, listener->name) != listeners.end()) {
      return bad_listener(
          key, "each listener needs a name of its own, and two are called " + listener->name);
    }
    listeners.push_back(*std::move(listener));
  }
  return listeners;
}

Result<Listeners> all_listeners(const BrokerConfig& config) {
  Listeners listeners = TRY(parse_listeners("listeners", config.listeners, config.host_name));
  for (ListenerConfig& listener : listeners)
    listener.security = TRY(security_protocol_of(config, listener.name));

  const Listeners advertised =
      TRY(parse_listeners("advertised.listeners", config.advertised_listeners, config.host_name));
  for (const ListenerConfig& told : advertised) {
    if (const auto listener = find_listener(listeners, told.name); listener != listeners.end()) {
      listener->advertised = told.advertised;
    } else if (!is_controller_listener(config, told)) {
      return bad_listener("advertised.listeners", "none of the listeners is called " + told.name);
    }
  }
  return listeners;
}

}  // namespace

Result<Listeners> client_listeners(const BrokerConfig& config) {
  Listeners listeners = TRY(all_listeners(config));
  std::erase_if(listeners, [&](const ListenerConfig& listener) {
    return is_controller_listener(config, listener);
  });
  if (listeners.empty())
    return bad_listener("listeners", "a broker needs a listener for its clients");

  for (const ListenerConfig& listener : listeners) {
    const std::string& host = listener.advertised.host;
    if (host != all_interfaces && host != "::") continue;
    return bad_listener("advertised.listeners", "clients cannot connect to " + host +
                                                    "; advertise " + listener.name +
                                                    " with a host name that they can reach");
  }

  // Move the inter-broker listener to the front.
  const bool has_name = !config.inter_broker_listener_name.empty();
  const std::string named = in_capitals(has_name ? config.inter_broker_listener_name
                                                 : config.security_inter_broker_protocol);
  if (const auto first = find_listener(listeners, named.empty() ? plaintext : named);
      first != listeners.end()) {
    std::rotate(listeners.begin(), first, first + 1);
  } else if (!named.empty()) {
    return bad_listener(has_name ? "inter.broker.listener.name" : "security.inter.broker.protocol",
                        "none of the broker's listeners is called " + named);
  }
  return listeners;
}

Result<ListenerConfig> named_controller_listener(const BrokerConfig& config) {
  Listeners listeners = TRY(all_listeners(config));
  std::erase_if(listeners, [&](const ListenerConfig& listener) {
    return !is_controller_listener(config, listener);
  });
  if (listeners.size() == 1) return listeners.front();
  return bad_listener(
      "controller.listener.names",
      "expected the name of one of the listeners, got '" + config.controller_listener_names + "'");
}

std::string controller_listener_name(const BrokerConfig& config) {
  const std::vector<std::string_view> names = list_items(config.controller_listener_names);
  return names.empty() ? "CONTROLLER" : in_capitals(names.front());
}

Result<protocol::SecurityProtocol> security_protocol_of(const BrokerConfig& config,
                                                        const std::string& listener) {
  std::optional<protocol::SecurityProtocol> security = protocol::security_protocol_named(listener);
  const std::string map = in_capitals(config.listener_security_protocol_map);
  for (const std::string_view item : list_items(map)) {
    const std::vector<std::string_view> pair = list_items(item, ":");
    const auto named = pair.size() == 2 ? protocol::security_protocol_named(pair[1]) : std::nullopt;
    if (!named) {
      return bad_listener(
          "listener.security.protocol.map",
          "expected NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, got '" +
              std::string(item) + "'");
    }
    if (pair[0] == listener) security = named;
  }

  if (security) return *security;
  // If TLS or SASL is configured, a client listener that is missing from the map must not silently
  // fall back to plaintext.
  if (config.security.empty() || listener == controller_listener_name(config))
    return protocol::SecurityProtocol::plaintext;
  return bad_listener("listener.security.protocol.map",
                      "it does not say which protocol " + listener + " has");
}

bool is_its_own_quorum(const BrokerConfig& config) {
  if (config.controller_listener_names.empty() || !config.has_broker_role() ||
      !config.has_controller_role())
    return false;
  const std::vector<std::string_view> servers =
      list_items(config.controller_quorum_bootstrap_servers);
  if (servers.size() != 1) return false;

  // With a cluster id this is the first voter of a cluster that other nodes can join.
  if (servers.front().starts_with(std::to_string(config.node_id) + "@"))
    return config.cluster_id.empty();

  const Result<Endpoint> server = parse_endpoint(servers.front());
  if (!server) return false;
  const bool is_local = server->host == "localhost" || server->host == "127.0.0.1";

  const Result<ListenerConfig> own = named_controller_listener(config);
  if (!own) return is_local;
  return *server == own->advertised ||
         (is_local && (own->bound.port == server->port || own->bound.port == 0));
}

}  // namespace faultline
