// Implements `[cluster.program]`, where the brokers are an unmodified program such as Apache Kafka.
#pragma once

#include <memory>

#include "harness/run/run.h"
#include "harness/run/servers.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

inline bool has_program_brokers(const Scenario& scenario) {
  return spec_of(scenario).cluster.program != ProgramSpec();
}

/// Reports errors in `[cluster.program]`, and the parts of the scenario that need our own broker.
void check_program_brokers(const Scenario& scenario, Problems& problems);

std::unique_ptr<Servers> add_program_brokers(Run& run);

}  // namespace faultline::harness
