#include "harness/systems/kafka/spec/spec.h"

#include <algorithm>

#include "base/text.h"

namespace faultline::harness {
namespace {

// The default number of voters and the default replication factor.
constexpr std::int64_t usual = 3;

std::vector<std::string> numbered(const std::string& name, std::int64_t count,
                                  std::int64_t first = 0) {
  std::vector<std::string> names;
  for (std::int64_t i = 0; i < count; ++i) names.push_back(name + "-" + std::to_string(first + i));
  return names;
}

std::int64_t brokers_at_start(const Cluster& cluster) {
  return cluster.first_brokers > 0 ? cluster.first_brokers : cluster.brokers.high;
}

std::int64_t voter_count(const Cluster& cluster) {
  if (cluster.voters.high == 0) {
    const std::int64_t most =
        cluster.dedicated_controllers.high ? usual : std::min(brokers_at_start(cluster), usual);
    return most % 2 == 0 && most > 0 ? most - 1 : most;
  }
  return cluster.dedicated_controllers.high ? cluster.voters.high
                                            : std::min(cluster.voters.high, cluster.brokers.high);
}

}  // namespace

bool has_program_brokers(const Scenario& scenario) {
  static const ProgramSpec none;
  return spec_of(scenario).cluster.program != none;
}

bool has_applications(const Scenario& scenario) {
  const auto is_server = [](const Program& one) { return one.role() == Role::server; };
  const std::vector<Program>& programs = spec_of(scenario).programs;
  return !programs.empty() &&
         !(has_program_brokers(scenario) && std::ranges::all_of(programs, is_server));
}

bool tests_library(const Scenario& scenario) {
  return std::ranges::contains(spec_of(scenario).programs, Suspect::library, &Program::suspect);
}

bool any_admin_does(const Scenario& scenario, AdminAction action) {
  const auto lists_it = [&](const Admin& one) {
    return std::ranges::count(one.actions, action) > 0;
  };
  const auto is_it = [&](const TimedAction& one) {
    const bool moves = action == AdminAction::reassign || action == AdminAction::move_coordinator;
    return name_of(one.kind) == name_of(action) || (moves && one.kind == ActionKind::drain_broker);
  };
  return std::ranges::any_of(spec_of(scenario).admins, lists_it) ||
         std::ranges::any_of(spec_of(scenario).actions, is_it);
}

bool has_conformance_tests(const Admin& admin) {
  return std::ranges::any_of(admin.actions, [](AdminAction action) {
    return action >= AdminAction::test_classic_group && action <= AdminAction::play_script;
  });
}

bool writes_to(const Producer& producer, std::string_view topic) {
  return producer.topics.empty() || std::ranges::count(producer.topics, topic) > 0;
}

// Without transactions both levels read the same, and then the consumer asks as Kafka's does.
Isolation isolation_of(const Scenario& scenario, const Consumer& consumer) {
  return consumer.isolation.value_or(transactional_ids(scenario).empty()
                                         ? Isolation::read_uncommitted
                                         : Isolation::read_committed);
}

TopicPartition partition_of(const TimedAction& action) {
  const std::size_t dash = action.partition.rfind('-');
  if (dash == std::string::npos) return {action.topic, 0};
  return {action.partition.substr(0, dash),
          integer_value<std::int32_t>(action.partition.substr(dash + 1)).value_or(0)};
}

std::vector<std::string> broker_names(const Scenario& scenario) {
  return numbered("broker", spec_of(scenario).cluster.brokers.high);
}

std::vector<std::string> server_names(const Scenario& scenario) {
  std::vector<std::string> names = broker_names(scenario);
  if (!spec_of(scenario).cluster.dedicated_controllers.high) return names;
  const std::vector<std::string> controllers = voter_names(scenario);
  names.insert(names.end(), controllers.begin(), controllers.end());
  return names;
}

std::vector<std::string> voter_names(const Scenario& scenario) {
  const std::int64_t count = voter_count(spec_of(scenario).cluster);
  return spec_of(scenario).cluster.dedicated_controllers.high
             ? numbered("controller", count, first_controller_id)
             : numbered("broker", count);
}

std::string rack_of(const Scenario& scenario, const std::string& server) {
  const std::int64_t racks = spec_of(scenario).cluster.racks.high;
  const std::int64_t id = std::stoll(server.substr(server.find('-') + 1));
  return racks == 0 ? "" : "rack-" + std::to_string(id % first_controller_id % racks);
}

std::int64_t first_partitions_of(const Topic& topic) {
  if (topic.first_partitions > 0) return topic.first_partitions;
  return topic.partitions.high - (topic.grows_at ? 1 : 0);
}

std::int64_t replication_of(const Scenario& scenario, const Topic& topic) {
  return std::min(topic.replication == 0 ? usual : topic.replication,
                  brokers_at_start(spec_of(scenario).cluster));
}

std::vector<std::string> client_names(const Scenario& scenario) {
  std::vector<std::string> names;
  const auto add = [&](const auto& clients) {
    for (const auto& client : clients) {
      for (std::int64_t i = 0; i < client.count; ++i)
        names.push_back(client.name + "-" + std::to_string(i));
    }
  };
  add(spec_of(scenario).producers);
  add(spec_of(scenario).consumers);
  add(spec_of(scenario).admins);
  add(spec_of(scenario).groups);
  add(spec_of(scenario).pipelines);
  add(spec_of(scenario).share_groups);
  for (const Program& program : spec_of(scenario).programs) {
    if (program.role() == Role::client) add(std::span(&program, 1));
  }
  return names;
}

bool is_broker(const std::string& name) { return name.starts_with("broker-"); }

std::int32_t server_id(const std::string& name) {
  return std::stoi(name.substr(name.find('-') + 1));
}

std::string address_for_program(const Scenario& scenario, const std::string& server) {
  const bool is_real = spec_of(scenario).programs.front().real_time && is_broker(server);
  return is_real ? "127.0.0." + std::to_string(2 + server_id(server)) : server;
}

bool is_cluster(const Scenario& scenario) {
  return spec_of(scenario).cluster.brokers.high > 1 ||
         spec_of(scenario).cluster.dedicated_controllers.high;
}

}  // namespace faultline::harness
