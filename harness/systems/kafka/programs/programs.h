// What KafkaSystem does differently for a scenario with a [[program]].
//
//   program_deployment.cc   the phases of such a run
//   instance.h              one instance of the program, started again as an orchestrator would do it
//   request_proxy.h         lies between the program and the network: probes and faults of responses
//   wire_log.h              what the program has asked of the cluster
//   oracle.h                the run without faults
//   diagnosis.h             a difference in the program's terms, and its usual remedy
//   client_profiles.cc      the hunt with real client libraries
//   fault_plan.h            the runs of `faultline app`
#pragma once

#include <memory>
#include <span>

#include "harness/systems/kafka/deployment.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/why/violation.h"

namespace faultline::harness {

struct Observation;

/// nullptr if the scenario has none.
inline const Program* program_of(const Scenario& scenario) {
  return spec_of(scenario).programs.empty() ? nullptr : &spec_of(scenario).programs.front();
}

void check_programs(const Scenario& scenario, Problems& problems);

/// `cluster`: the brokers of the same run. With `unjudged` the run is compared with nothing, and only fills that in.
std::unique_ptr<Deployment> deploy_program(Run& run, std::unique_ptr<KafkaDeployment> cluster, Observation* unjudged = nullptr);

/// The events of a program: its starts and ends, and the lines that it prints.
inline Subject about_program() { return {"program", std::string()}; }

}  // namespace faultline::harness
