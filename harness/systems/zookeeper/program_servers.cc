#include "harness/systems/zookeeper/program_servers.h"

#include "harness/programs/fixed_environment.h"
#include "harness/programs/server_programs.h"
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {

void check_program_servers(const Scenario& scenario, Problems& problems) {
  if (!has_program_servers(scenario)) return;
  const ZooKeeperSpec& spec = zookeeper_spec_of(scenario);
  check_program(spec.ensemble.program, true, {{{"peers", {server_name(1)}}}}, "ensemble.program",
                problems);
  check_environment(spec.ensemble.program, "ensemble.program", problems);
  const auto refuse = [&](bool is_used, const std::string& path) {
    if (is_used)
      problems.add(path,
                   "this setting needs Faultline's own server, but the servers are a program");
  };
  refuse(spec.ensemble.observers.high > 0, "ensemble.observers");
  refuse(spec.spare_last_copy, "disk.spare_last_copy");
  refuse(!scenario.bugs.empty(), "bugs");
  for (std::size_t i = 0; i < spec.clients.size(); ++i) {
    if (!type_of(spec.clients[i].workload).is_checked_from_outside)
      problems.add(item_path("client", i) + ".workload",
                   "with servers that are a program, only register and multi are checked");
  }
}

std::unique_ptr<Servers> add_program_servers(Run& run) {
  auto servers = std::make_unique<ServerPrograms>(run);
  servers->add(zookeeper_spec_of(run.scenario).ensemble.program,
               {{{"peers", run.topology.servers}}});
  return servers;
}

}  // namespace faultline::harness::zk
