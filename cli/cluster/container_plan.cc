#include "cli/cluster/container_plan.h"

#include <arpa/inet.h>
#include <fmt/core.h>
#include <ifaddrs.h>
#include <net/if.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "base/text.h"
#include "broker/config/listeners.h"
#include "broker/config/startup/setting_list.h"
#include "cli/node/broker.h"
#include "cli/node/data_paths.h"

namespace faultline::cli {
namespace {

constexpr const char* broker_ports_variable = "FAULTLINE_BROKER_PORTS";

// LocalCluster chooses these. With one replica, an internal topic would not survive a fault.
constexpr std::string_view keys_of_one_broker =
    "node.id, cluster.id, process.roles, listeners, advertised.listeners, controller.listeners, "
    "controller.listener.names, controller.quorum.bootstrap.servers, inter.broker.listener.name, "
    "listener.security.protocol.map, security.inter.broker.protocol, metrics.listener, log.dirs, "
    "metadata.log.dir, cordoned.log.dirs, offsets.topic.replication.factor, "
    "transaction.state.log.replication.factor";

/// Returns KEY=VALUE for each other setting that differs from its default.
std::vector<std::string> settings_for_all_brokers(const BrokerConfig& config) {
  std::vector<std::string> settings;
  const BrokerConfig defaults;
  for (const auto& key : broker_config_table().keys()) {
    const std::string value = broker_config_table().get(config, key);
    if (value != broker_config_table().get(defaults, key) &&
        !startup::is_listed(keys_of_one_broker, key.name))
      settings.push_back(fmt::format("{}={}", key.name, value));
  }
  for (const TopicDefaultKey& alias : topic_default_keys()) {
    const auto& key = *topic_config_table().find(alias.topic_key);
    const std::string value = topic_config_table().get(config.topic_defaults, key);
    if (alias.scale == 1 && value != topic_config_table().get(defaults.topic_defaults, key))
      settings.push_back(fmt::format("{}={}", alias.broker_key, value));
  }
  return settings;
}

/// Returns the first IPv4 address outside the loopback interface, if there is one.
std::string container_address() {
  std::array<char, INET_ADDRSTRLEN> text{"127.0.0.1"};
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return text.data();
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    const bool is_ipv4 = one->ifa_addr != nullptr && one->ifa_addr->sa_family == AF_INET;
    if (!is_ipv4 || (one->ifa_flags & IFF_LOOPBACK) != 0) continue;
    ::inet_ntop(AF_INET, &reinterpret_cast<const sockaddr_in*>(one->ifa_addr)->sin_addr,
                text.data(), text.size());
    break;
  }
  ::freeifaddrs(all);
  return text.data();
}

Result<std::vector<std::uint16_t>> named_broker_ports(std::int32_t brokers) {
  const char* const list = std::getenv(broker_ports_variable);
  std::vector<std::uint16_t> ports;
  if (list == nullptr || *list == '\0') return ports;
  for (const std::string_view item : list_items(list))
    ports.push_back(integer_value<std::uint16_t>(item).value_or(0));
  if (std::ssize(ports) == brokers - 1 && std::ranges::count(ports, 0) == 0) return ports;
  return Error(Errc::invalid_argument,
               fmt::format("{}: expected a port for each broker after the first, got '{}'",
                           broker_ports_variable, list));
}

bool has_mapped_port(const ListenerConfig& listener) {
  return listener.advertised.port != listener.bound.port;
}

/// `named` are the ports for the first mapped listener, or else for the last listener.
std::vector<PublicListener> copy_listeners(const std::vector<ListenerConfig>& listeners,
                                           std::int32_t brokers,
                                           const std::vector<std::uint16_t>& named,
                                           const std::string& own_address) {
  ENSURE(!listeners.empty());
  std::set<std::uint16_t> taken(named.begin(), named.end());
  for (const ListenerConfig& listener : listeners)
    taken.insert({listener.bound.port, listener.advertised.port});
  const auto outer = std::find_if(listeners.begin(), listeners.end() - 1, has_mapped_port);

  std::vector<PublicListener> copies;
  for (const ListenerConfig& listener : listeners) {
    copies.push_back({1, listener.name, listener.bound.port, listener.advertised});
    for (std::int32_t node = 2; node <= brokers; ++node) {
      Endpoint address{listener.advertised.host, listener.bound.port};
      if (!named.empty() && listener == *outer) {
        address.port = named.at(static_cast<std::size_t>(node - 2));
      } else {
        while (!taken.insert(address.port).second) ++address.port;
        if (has_mapped_port(listener)) address.host = own_address;
      }
      copies.push_back({node, listener.name, address.port, address});
    }
  }
  return copies;
}

}  // namespace

Result<ContainerPlan> plan_container(const ClusterOptions& options) {
  BrokerOptions one;
  one.container = true;
  one.config = options.config;
  one.settings = options.settings;
  const BrokerConfig config = TRY(read_broker_settings(one));
  for (const std::string& warning : config.warnings)
    fmt::print(stderr, "faultline cluster: {}\n", warning);

  const std::vector<ListenerConfig> listeners = TRY(client_listeners(config));
  const bool is_plaintext = std::ranges::all_of(listeners, [](const ListenerConfig& listener) {
    return listener.security == protocol::SecurityProtocol::plaintext;
  });
  if (!is_plaintext || !config.authorizer_class_name.empty())
    return Error(Errc::invalid_argument,
                 "several brokers in one container cannot have TLS, logins or ACLs; remove those "
                 "settings, or give each broker its own container");
  if (list_items(config.controller_quorum_bootstrap_servers).size() > 1 ||
      !config.has_controller_role())
    return Error(Errc::invalid_argument,
                 "several brokers in one container are a cluster of their own, but the settings "
                 "name other voters");
  if (!config.zookeeper_connect.empty())
    fmt::print(stderr,
               "faultline cluster: zookeeper.connect is ignored: these brokers are a cluster of "
               "their own\n");

  ClusterPlan plan;
  if (options.brokers > 0) plan.brokers = options.brokers;
  plan.has_proxy = true;
  plan.cluster_id = config.cluster_id;
  plan.settings = settings_for_all_brokers(config);
  plan.public_listeners = copy_listeners(
      listeners, plan.brokers, TRY(named_broker_ports(plan.brokers)), container_address());
  const std::string volumes = TRY(absolute_paths(config.log_dirs));
  if (volumes.find(',') != std::string::npos || !config.metadata_log_dir.empty())
    fmt::print(stderr,
               "faultline cluster: these brokers keep all data in the first of log.dirs, and use "
               "no other directory\n");
  return ContainerPlan{std::move(plan), config.first_topics, volumes.substr(0, volumes.find(','))};
}

Result<> link_to_volume(const std::string& directory, const std::string& volume) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path link = TRY(absolute_paths(directory));
  const fs::path target = fs::path(volume) / "cluster";
  if (fs::weakly_canonical(link, error) != fs::weakly_canonical(target, error)) {
    if (fs::exists(fs::path(volume) / "meta.properties", error))
      return Error(Errc::invalid_argument,
                   "log.dirs: " + volume +
                       " has the data of a single broker. Give these brokers an empty volume");
    // An older program has ignored log.dirs, so this is where its records are.
    if (!fs::is_symlink(link, error) && LocalCluster::exists(link))
      return Error(Errc::invalid_argument,
                   fmt::format("log.dirs names {}, but there is a cluster in {}. Move that folder "
                               "to {}, or remove it",
                               volume, link.string(), target.string()));
    fs::remove(link, error);
    if (!error) fs::create_directories(link.parent_path(), error);
    if (!error) fs::create_directory_symlink(target, link, error);
  }
  if (!error) fs::create_directories(target, error);
  if (!error) return {};
  return Error(Errc::io_error, fmt::format("cannot link {} to {}: {}", link.string(),
                                           target.string(), error.message()));
}

}  // namespace faultline::cli
