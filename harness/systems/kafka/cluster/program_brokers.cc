#include "harness/systems/kafka/cluster/program_brokers.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/programs/fixed_environment.h"
#include "harness/programs/server_programs.h"
#include "harness/systems/kafka/cluster/capabilities.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"

namespace faultline::harness {
namespace {

std::string as_lines(const ConfigMap& settings) {
  std::string lines;
  for (const auto& [key, value] : settings) lines += key + "=" + value.text + "\n";
  return lines;
}

// A broker that is like Kafka has Kafka's default timeouts already. But Kafka creates no internal
// topic on fewer than three brokers, unless it is told to.
ConfigMap settings_of_program(const Scenario& scenario) {
  ConfigMap settings = server_settings(scenario);
  // The conformance tests expect a group's assignment at once. Kafka 4.4 puts it off until a later
  // heartbeat, unless this interval is 0.
  if (any_admin_does(scenario, AdminAction::play_script) ||
      any_admin_does(scenario, AdminAction::test_consumer_group))
    settings.try_emplace("group.consumer.assignment.interval.ms", "0");
  if (!is_like_kafka(scenario)) return settings;
  const Cluster& cluster = spec_of(scenario).cluster;
  for (const auto& [key, usual] : server_defaults(scenario)) {
    if (!cluster.config.contains(key)) settings.erase(std::string(key));
  }
  if (cluster.brokers.high >= 3) return settings;

  for (const char* key :
       {"offsets.topic.replication.factor", "transaction.state.log.replication.factor",
        "share.coordinator.state.topic.replication.factor"})
    settings.try_emplace(key, std::to_string(cluster.brokers.high));
  for (const char* key : {"transaction.state.log.min.isr", "share.coordinator.state.topic.min.isr"})
    settings.try_emplace(key, "1");
  return settings;
}

std::span<const Program> servers_beside(const Scenario& scenario) {
  return has_applications(scenario) ? std::span<const Program>() : spec_of(scenario).programs;
}

TemplateNames broker_template_names(const Scenario& scenario, const std::string& node) {
  const Cluster& cluster = spec_of(scenario).cluster;
  const NodeNames voters = voter_names(scenario);
  const bool votes = std::ranges::count(voters, node) > 0;
  const char* const roles_of_broker = votes ? "broker,controller" : "broker";
  const std::string data = sim::process::data_directory;

  TemplateNames names{
      {{"peers", broker_names(scenario)}, {"voters", voters}},
      {{"config", as_lines(settings_of_program(scenario))},
       {"first_config", as_lines(cluster.first_config)},
       {"roles", is_broker(node) ? roles_of_broker : "controller"},
       {"rack", rack_of(scenario, node)},
       {"directories",
        cluster.directories.high > 1 && is_broker(node) ? data + "/0," + data + "/1" : data}}};
  for (const Program& server : servers_beside(scenario))
    names.lists.emplace(server.name, server.nodes());
  return names;
}

void check_servers_beside(const Scenario& scenario, Problems& problems) {
  const std::span<const Program> servers = servers_beside(scenario);
  check_names(servers, problems);
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const std::string path = item_path("program", i);
    if (ApplicationKeys(servers[i]) != ApplicationKeys() || !servers[i].built_in.empty()) {
      problems.add(path,
                   "beside [cluster.program] this is a server with a command, and no application");
      continue;
    }
    check_program(servers[i], true, template_names(servers, servers[i]), path, problems);
    check_environment(servers[i], path, problems);
  }
}

}  // namespace

bool uses_template(const ProgramSpec& program, std::string_view word) {
  return external_program(program).description.find(fmt::format("{{{{{}}}}}", word)) !=
         std::string::npos;
}

void check_program_brokers(const Scenario& scenario, Problems& problems) {
  if (!has_program_brokers(scenario) || !problems.all_was_read()) return;

  const Cluster& cluster = spec_of(scenario).cluster;
  check_program(cluster.program, true, broker_template_names(scenario, "broker-0"),
                "cluster.program", problems);
  check_environment(cluster.program, "cluster.program", problems);
  check_servers_beside(scenario, problems);
  for (const Lack& lack : lacks_of(scenario)) problems.add(lack.path, lack.text());

  if (!is_like_kafka(scenario))
    problems.note(
        "cluster.program",
        "the program is held to the promises of Faultline's broker, which syncs each write "
        "and fails over at once. For those of Apache Kafka, set like = \"kafka-4\"");
  const auto expect_template = [&](bool is_used, const char* key, const char* word) {
    if (is_used && !uses_template(cluster.program, word))
      problems.note(
          std::string("cluster.") + key,
          fmt::format("the program learns of this only through {{{{{}}}}}, which it does not use",
                      word));
  };
  expect_template(!cluster.config.empty(), "config", "config");
  expect_template(!cluster.first_config.empty(), "first_config", "first_config");
  expect_template(cluster.dedicated_controllers.high, "dedicated_controllers", "roles");
  expect_template(cluster.racks.high > 0, "racks", "rack");
  expect_template(cluster.directories.high > 1, "directories", "directories");
}

void add_program_brokers(Topology& topology, const Scenario& scenario) {
  add_server_program(topology, spec_of(scenario).cluster.program, server_names(scenario));
  for (const Program& server : servers_beside(scenario)) {
    const NodeNames nodes = server.nodes();
    add_server_program(topology, server, nodes);
    topology.servers.insert(topology.servers.end(), nodes.begin(), nodes.end());
    topology.internal.insert(topology.internal.end(), nodes.begin(), nodes.end());
    topology.sets.insert(topology.sets.end(),
                         {{server.name, nodes}, {"all " + server.name, nodes, true}});
  }
}

std::unique_ptr<Servers> add_program_brokers(Run& run) {
  const Scenario& scenario = run.scenario;
  auto servers = std::make_unique<ServerPrograms>(run);
  const ProgramSpec& broker = spec_of(scenario).cluster.program;
  ProgramSpec& controller = servers->keep(broker);
  if (controller.ready.port != 0) controller.ready.port = controller_port;

  for (const std::string& name : server_names(scenario))
    servers->add_node(is_broker(name) ? broker : controller, name,
                      broker_template_names(scenario, name));
  for (const Program& server : servers_beside(scenario))
    servers->add(server, template_names(servers_beside(scenario), server));
  return servers;
}

}  // namespace faultline::harness
