// Tells the checker of the history what the cluster of a run has promised to its clients.
#pragma once

#include "checkers/clients/run_history.h"
#include "checkers/log/check_log.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"

namespace faultline::harness {

/// Returns what holds for all clients, and what each workload adds.
checkers::LogPromises promises_of(const ScenarioClients& clients);

/// Adds the bounds of the scenario's [[property]] tables. Requires: the run's result has its
/// history.
void add_property_bounds(const RunState& state, checkers::Guarantees& guarantees);

/// Checks the history so far. That is no verdict, because a later operation may explain a finding.
bool suspects_failure(const ScenarioClients& clients);

}  // namespace faultline::harness
