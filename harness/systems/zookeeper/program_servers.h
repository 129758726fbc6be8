// Implements `[ensemble.program]`, where the servers are an unmodified program such as Apache
// ZooKeeper. external_ensemble.h deploys them.
#pragma once

#include <memory>

#include "harness/run/servers.h"
#include "harness/system.h"
#include "harness/systems/zookeeper/spec.h"

namespace faultline::harness::zk {

inline bool has_program_servers(const Scenario& scenario) {
  return zookeeper_spec_of(scenario).ensemble.program != ProgramSpec();
}

/// Reports errors in `[ensemble.program]`, and the parts of the scenario that need our own server.
void check_program_servers(const Scenario& scenario, Problems& problems);

std::unique_ptr<Servers> add_program_servers(Run& run);

}  // namespace faultline::harness::zk
