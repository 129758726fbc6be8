#include "harness/systems/broker/cluster/real_brokers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/properties.h"
#include "harness/real/real_servers.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/kafka/spec/server_settings.h"

namespace faultline::harness {
namespace {

constexpr std::size_t client_route = 0;
constexpr std::size_t quorum_route = 1;
constexpr const char* cluster_key_file = "cluster.key";

std::string properties_text(const Scenario& scenario, const BrokerConfig& config) {
  // The defaults of topics are not in the broker's table, so the stated keys are written too.
  std::map<std::string, std::string> settings;
  for (const auto& [key, value] : server_settings(scenario)) {
    if (!is_ignored_setting(key)) settings[key] = value.text;
  }

  const BrokerConfig defaults;
  const ConfigTable<BrokerConfig>& table = broker_config_table();
  for (const auto& key : table.keys()) {
    if (std::string value = table.get(config, key); value != table.get(defaults, key))
      settings[std::string(key.name)] = std::move(value);
  }

  std::string text;
  for (const auto& [key, value] : settings) text += key + "=" + ascii_property_text(value) + "\n";
  return text;
}

Result<RealPlan> plan_real_cluster(const Run& run, const ServerRoutes& routes) {
  std::vector<Server> servers = TRY(plan_cluster(run.scenario, run.seed));
  std::vector<std::string> bootstrap;
  std::vector<std::string> voters;
  for (const Server& server : servers) {
    if (!server.format || !server.config.has_controller_role()) continue;
    bootstrap.push_back(fmt::format("{}@{}", server.config.node_id,
                                    to_string(routes.at(server.name)[quorum_route].front)));
    voters.push_back(bootstrap.back() + ":" + to_string(server.format->directory_id));
  }

  RealPlan plan;
  if (is_cluster(run.scenario)) plan.set_up.push_back({"key", "create", cluster_key_file});
  for (auto& [name, config, format] : servers) {
    config.listeners = to_string(routes.at(name)[client_route].back);
    config.advertised_listeners = to_string(routes.at(name)[client_route].front);
    if (format) {
      config.controller_quorum_bootstrap_servers = fmt::to_string(fmt::join(bootstrap, ","));
      std::vector<std::string>& command = plan.set_up.emplace_back();
      command = {"format",
                 "--data",
                 name,
                 "--node-id",
                 std::to_string(config.node_id),
                 "--cluster-id",
                 config.cluster_id,
                 "--key",
                 cluster_key_file};
      if (config.has_controller_role()) {
        config.controller_listeners = to_string(routes.at(name)[quorum_route].back);
        command.insert(command.end(), {"--initial-voters", fmt::to_string(fmt::join(voters, ","))});
      }
    }
    plan.files[name + ".properties"] = properties_text(run.scenario, config);
    plan.servers[name] = {"broker", "--config", name + ".properties", "--data", name};
  }
  return plan;
}

}  // namespace

std::unique_ptr<Servers> add_real_brokers(Run& run) {
  return add_real_servers(run, {broker_port, controller_port}, [&run](const ServerRoutes& routes) {
    return plan_real_cluster(run, routes);
  });
}

}  // namespace faultline::harness
