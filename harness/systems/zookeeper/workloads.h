// The workloads of the simulated clients. Each workload is written like a real application, with
// the recipes from ZooKeeper's documentation. It opens a new session when its session has expired.
#pragma once

#include "harness/systems/zookeeper/run_state.h"

namespace faultline::harness::zk {

/// The program of a client's node. It runs until the process is ended.
void run_workload(Env& env, RunState& state, const ClientSpec& spec);

}  // namespace faultline::harness::zk
