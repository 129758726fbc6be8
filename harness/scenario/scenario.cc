#include "harness/scenario/scenario.h"

#include <algorithm>

#include "harness/scenario/own_system.h"

namespace faultline::harness {
namespace {

// What a cluster has of anything unless it is told otherwise.
constexpr std::int64_t usual = 3;

std::vector<std::string> numbered(const std::string& name, std::int64_t count, std::int64_t first = 0) {
  std::vector<std::string> names;
  for (std::int64_t i = 0; i < count; ++i) names.push_back(name + "-" + std::to_string(first + i));
  return names;
}

std::int64_t voter_count(const Cluster& cluster) {
  if (cluster.voters.high == 0) {
    const std::int64_t most = cluster.dedicated_controllers.high ? usual : std::min(cluster.brokers.high, usual);
    return most % 2 == 0 ? most - 1 : most;
  }
  return cluster.dedicated_controllers.high ? cluster.voters.high : std::min(cluster.voters.high, cluster.brokers.high);
}

}  // namespace

std::vector<std::string> broker_names(const Scenario& scenario) {
  return is_own_system(scenario) ? scenario.system.servers : numbered("broker", scenario.cluster.brokers.high);
}

std::vector<std::string> server_names(const Scenario& scenario) {
  std::vector<std::string> names = broker_names(scenario);
  if (!scenario.cluster.dedicated_controllers.high) return names;
  const std::vector<std::string> controllers = voter_names(scenario);
  names.insert(names.end(), controllers.begin(), controllers.end());
  return names;
}

std::vector<std::string> voter_names(const Scenario& scenario) {
  const std::int64_t count = voter_count(scenario.cluster);
  return scenario.cluster.dedicated_controllers.high ? numbered("controller", count, first_controller_id)
                                                     : numbered("broker", count);
}

std::int64_t replication_of(const Scenario& scenario, const Topic& topic) {
  return std::min(topic.replication == 0 ? usual : topic.replication, scenario.cluster.brokers.high);
}

std::vector<std::string> client_names(const Scenario& scenario) {
  std::vector<std::string> names = scenario.system.clients;
  const auto add = [&](const auto& clients) {
    for (const auto& client : clients) {
      for (std::int64_t i = 0; i < client.count; ++i) names.push_back(client.name + "-" + std::to_string(i));
    }
  };
  add(scenario.producers);
  add(scenario.consumers);
  add(scenario.admins);
  add(scenario.groups);
  add(scenario.pipelines);
  return names;
}

}  // namespace faultline::harness
