// From what a run has seen to what it means.
#pragma once

#include "harness/run/run.h"
#include "harness/systems/kafka/monitors/retention_monitor.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"

namespace faultline::harness {

struct Evidence {
  const ScenarioClients& clients;
  const RetentionMonitor& retention;
  Shortfall not_converged;   // why not all replicas were in sync when time was up; empty if they were
  Shortfall core_failure;    // what was promised to the core and did not come; empty if all did
  checkers::Sighting proof;  // from the begin of the workload to when time was up
  bool set_up = false;       // the topics came into being
};

/// Reports all findings to the run, and gives its result the history, which it takes out of `state`.
void judge(RunState& state, const Evidence& evidence);
/// The part of it that reports `state.surprises`.
void report_surprises(const RunState& state);

}  // namespace faultline::harness
