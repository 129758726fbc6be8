#include "harness/systems/broker/cluster/real_brokers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/real/real_servers.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/spec/like.h"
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
  for (const auto& [key, value] : settings) text += key + "=" + value + "\n";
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

// Names a setting that makes the scenario a test of something that real brokers do not have.
std::string simulated_subject(const Scenario& scenario) {
  const KafkaSpec& spec = spec_of(scenario);
  if (!spec.programs.empty()) return "[[program]]";
  if (has_program_brokers(scenario)) return "[cluster.program]";
  if (is_like_kafka(scenario)) return fmt::format("like = \"{}\"", name_of(spec.like));
  if (spec.cluster.secure) return "cluster.secure";
  if (!spec.cluster.first_config.empty()) return "cluster.first_config";
  if (any_admin_does(scenario, AdminAction::recreate_topic)) return "the action recreate_topic";
  if (any_admin_does(scenario, AdminAction::change_voters)) return "the action change_voters";
  if (any_admin_does(scenario, AdminAction::play_script)) return "the action play_script";
  return {};
}

}  // namespace

Result<std::vector<std::string>> fit_to_real_brokers(Scenario& scenario) {
  if (const std::string setting = simulated_subject(scenario); !setting.empty())
    return Error(Errc::unsupported, setting + " works only in the simulator");

  KafkaSpec& spec = spec_of(scenario);
  std::vector<std::string> left_out;
  const auto reset = [&]<class T>(T& setting, const T& standard, const char* name) {
    if (std::exchange(setting, standard) != standard) left_out.emplace_back(name);
  };
  reset(spec.cluster.directories, Cluster().directories, "cluster.directories");
  reset(spec.liveness.core, CoreKind::all, "liveness.core");
  reset(spec.checks.min_deletions, {}, "checks.min_deletions");
  reset(spec.checks.min_started_over, {}, "checks.min_started_over");
  reset(spec.checks.min_compactions, {}, "checks.min_compactions");
  reset(spec.checks.min_disks_freed, {}, "checks.min_disks_freed");
  // These two only qualify what is gone now.
  spec.liveness.min_demanded = 0;
  spec.spare_last_copy = false;

  std::erase_if(scenario.properties, [&](const Property& property) {
    if (!is_sampled_in_cluster(property.measure)) return false;
    left_out.push_back(fmt::format("the property {}", name_of(property.measure)));
    return true;
  });
  return left_out;
}

std::unique_ptr<Servers> add_real_brokers(Run& run) {
  return add_real_servers(run, {broker_port, controller_port}, [&run](const ServerRoutes& routes) {
    return plan_real_cluster(run, routes);
  });
}

}  // namespace faultline::harness
