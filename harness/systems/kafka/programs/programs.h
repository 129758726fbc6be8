// What KafkaSystem does differently for a scenario with a [[program]].
//
//   program_deployment.cc   the phases of such a run
//   instance.h              one instance of the program, started again as an orchestrator would do it
//   baseline.h              the runs without faults
//   progress.h              how far the program has come; completion.h decides when it is done
//   client_profiles.cc      the hunt with real client libraries
//   input/                  the records that the program gets and their times, and the reader of its output
//   wire/                   the proxy between the program and the brokers: what it reads, and the faults that it makes
//   findings/               a difference from the baseline in the program's terms, the warnings, and the remedies
//   plan/                   the runs of `faultline app`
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

/// A run without faults. It is not checked, and only fills in `seen`, whose `timing` its input follows.
struct BaselineRun {
  Observation& seen;
  const Observation* earlier = nullptr;  // another such run, which shows when this one is done; nullptr for the first
};

/// `cluster`: the brokers of the same run.
std::unique_ptr<Deployment> deploy_program(Run& run, std::unique_ptr<KafkaDeployment> cluster,
                                           const BaselineRun* as_baseline = nullptr);

/// The events of a program: its starts and ends, and the lines that it prints.
inline Subject about_program() { return {"program", std::string()}; }

}  // namespace faultline::harness
