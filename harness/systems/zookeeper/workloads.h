// What the simulated clients do. Each workload is written as an application would be, with the recipes of ZooKeeper's documents,
// and begins a new session when its old one has expired.
#pragma once

#include "harness/systems/zookeeper/run_state.h"

namespace faultline::harness::zk {

/// The program of a client's node. It runs until the process is ended.
void run_workload(Env& env, RunState& state, const ClientSpec& spec);

}  // namespace faultline::harness::zk
