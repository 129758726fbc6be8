#include "broker/config/startup/addresses.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/text.h"

namespace faultline::startup {
namespace {

constexpr std::string_view voters_key = "controller.quorum.voters";

/// As in Kafka, process.roles decides between the voters and ZooKeeper if both are given.
void choose_quorum(SettingList& settings, BrokerConfig& config) {
  if (!settings.value(voters_key).empty() && !settings.value("zookeeper.connect").empty()) {
    const bool has_roles = settings.has("process.roles");
    const std::string_view unused = has_roles ? "zookeeper.connect" : voters_key;
    settings.take(unused);
    config.warnings.push_back(
        fmt::format("{} has no effect {} process.roles", unused,
                    has_roles ? "with voters and" : "with ZooKeeper and without"));
  }
  config.zookeeper_connect = settings.take("zookeeper.connect");
  config.generates_node_id =
      settings.value("node.id", config.zookeeper_connect.empty() ? "" : "-1") == "-1";
  if (config.generates_node_id) settings.take("node.id");
}

/// Bitnami's image has a default for the listeners. The others open the advertised ports.
void derive_listeners(SettingList& settings) {
  if (settings.has("listeners") || !settings.has("advertised.listeners")) return;
  Setting derived = *settings.find("advertised.listeners");
  const std::vector<ListenerText> advertised = listeners_in(derived.value);
  const bool fits_default = advertised.size() == 1 && advertised.front().name == "PLAINTEXT";
  if (derived.origin.starts_with("KAFKA_CFG_") && fits_default) return;

  derived.key = "listeners";
  derived.value.clear();
  for (const ListenerText& one : advertised)
    derived.value +=
        fmt::format("{}{}://:{}", derived.value.empty() ? "" : ",", one.name, one.port);
  settings.set(std::move(derived));
}

/// Uses the four keys that Kafka had before it had listeners.
void add_default_listener(SettingList& settings, bool has_quorum) {
  const std::string host = settings.value("host.name");
  const std::string port = settings.value("port", "9092");
  if (settings.has("advertised.host.name") || settings.has("advertised.port")) {
    settings.set_default(
        "advertised.listeners",
        fmt::format("PLAINTEXT://{}:{}", settings.value("advertised.host.name", host),
                    settings.value("advertised.port", port)));
  } else if (!settings.has("listeners") && host.empty() && !has_quorum) {
    settings.set_default("advertised.listeners", "PLAINTEXT://localhost:" + port);
  }
  settings.set_default("listeners", fmt::format("PLAINTEXT://{}:{}", host, port));
  for (const char* key : {"host.name", "port", "advertised.host.name", "advertised.port"})
    settings.take(key);
}

/// Kafka's bootstrap servers have no ids. The id is known if the only server is this node.
void identify_sole_voter(SettingList& settings, const std::string& host_name) {
  const std::string servers = settings.value(voters_key);
  const std::vector<ListenerText> listed = listeners_in(servers);
  if (listed.size() != 1 || servers.find('@') != std::string::npos) return;

  bool is_own_host = is_listed("localhost,127.0.0.1," + host_name, listed.front().host);
  bool is_own_port = false;
  const std::string controllers = in_capitals(settings.value("controller.listener.names"));
  for (const ListenerText& own :
       listeners_in(settings.value("listeners") + "," + settings.value("advertised.listeners"))) {
    is_own_host |= own.host == listed.front().host;
    is_own_port |= is_listed(controllers, own.name) && own.port == listed.front().port;
  }
  if (!is_own_host || !is_own_port) return;
  Setting voter = *settings.find(voters_key);
  voter.value = settings.value("node.id", "1") + "@" + servers;
  settings.set(std::move(voter));
}

}  // namespace

std::vector<ListenerText> listeners_in(std::string_view list) {
  std::vector<ListenerText> listeners;
  for (const std::string& item : words_in(list, ",")) {
    const std::size_t name_end = item.find("://");
    const bool has_name = name_end != std::string::npos;
    const std::string address = item.substr(has_name ? name_end + 3 : 0);
    const std::size_t colon = address.rfind(':');
    listeners.push_back({has_name ? in_capitals(item.substr(0, name_end)) : "PLAINTEXT",
                         address.substr(0, colon), address.substr(colon + 1)});
  }
  return listeners;
}

void complete_addresses(SettingList& settings, BrokerConfig& config) {
  choose_quorum(settings, config);
  derive_listeners(settings);
  add_default_listener(settings, settings.has(voters_key) || !config.zookeeper_connect.empty());

  // Kafka allows a listener on 0.0.0.0 that is not advertised. Here it gets the machine's name.
  Setting listeners = *settings.find("listeners");
  listeners.value = replaced(listeners.value, "://0.0.0.0:", "://:");
  settings.set(listeners);

  const bool has_controller =
      std::ranges::count(listeners_in(listeners.value), "CONTROLLER", &ListenerText::name) > 0;
  if (has_controller && config.zookeeper_connect.empty())
    settings.set_default("controller.listener.names", "CONTROLLER");
  identify_sole_voter(settings, config.host_name);
}

}  // namespace faultline::startup
