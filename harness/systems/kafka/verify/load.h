// The load of `faultline verify`, as the tables of a scenario. The same tables in a file give a
// simulated run the same clients.
#pragma once

#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/verify/plan.h"

namespace faultline::harness::verify {

/// Returns what the clients assume about any cluster. load_of() adds the topics and the clients.
KafkaSpec cluster_without_load();

/// Requires: the plan has its number of partitions.
KafkaSpec load_of(const Plan& plan);

}  // namespace faultline::harness::verify
