#include "harness/systems/kafka/cluster/program_brokers.h"

#include <algorithm>

#include "harness/programs/server_programs.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

TemplateNames broker_template_names(const Scenario& scenario) {
  std::string config;
  for (const auto& [key, value] : spec_of(scenario).cluster.config)
    config += key + "=" + value.text + "\n";
  return {{{"peers", broker_names(scenario)}, {"voters", voter_names(scenario)}},
          {{"config", config}}};
}

}  // namespace

void check_program_brokers(const Scenario& scenario, Problems& problems) {
  if (!has_program_brokers(scenario) || !problems.all_was_read()) return;

  const KafkaSpec& spec = spec_of(scenario);
  const Cluster& cluster = spec.cluster;
  check_program(cluster.program, true, broker_template_names(scenario), "cluster.program",
                problems);
  if (!is_like_kafka(scenario))
    problems.add("cluster.program",
                 "set like = \"kafka-4\" or \"kafka-3\", so that the clients wait as long as real "
                 "brokers take");

  const auto refuse = [&](bool is_used, const std::string& path) {
    if (is_used)
      problems.add(path,
                   "this setting needs Faultline's own broker, but the brokers are a program");
  };
  refuse(cluster.dedicated_controllers.high, "cluster.dedicated_controllers");
  refuse(cluster.racks.high > 0, "cluster.racks");
  refuse(cluster.directories.high > 1, "cluster.directories");
  refuse(cluster.secure, "cluster.secure");
  refuse(!cluster.first_config.empty(), "cluster.first_config");
  refuse(spec.spare_last_copy, "disk.spare_last_copy");
  refuse(spec.liveness.core != CoreKind::all, "liveness.core");
  for (std::size_t i = 0; i < scenario.properties.size(); ++i)
    refuse(is_sampled_in_cluster(scenario.properties[i].measure), item_path("property", i));
  refuse(!scenario.bugs.empty(), "bugs");
  refuse(any_admin_does(scenario, AdminAction::recreate_topic) ||
             any_admin_does(scenario, AdminAction::change_voters),
         "admin");
}

std::unique_ptr<Servers> add_program_brokers(Run& run) {
  auto servers = std::make_unique<ServerPrograms>(run);
  servers->add(spec_of(run.scenario).cluster.program, broker_template_names(run.scenario));
  return servers;
}

}  // namespace faultline::harness
