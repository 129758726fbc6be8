// Deploys servers that the harness cannot look into: a program such as Apache ZooKeeper
// (program_servers.h), or real processes (real_ensemble.h). Faultline supplies the clients. Of the
// safety checks only those of linearizability apply. The others need the order of transactions,
// which only a simulated server of Faultline exposes.
#pragma once

#include <memory>
#include <string_view>

#include "harness/run/servers.h"
#include "harness/system.h"

namespace faultline::harness::zk {

/// The node that asks real servers for their roles.
inline constexpr std::string_view role_observer_name = "role-observer";

/// Requires: `servers` have added their nodes to the run.
std::unique_ptr<Deployment> deploy_external_ensemble(Run& run, std::unique_ptr<Servers> servers);

}  // namespace faultline::harness::zk
