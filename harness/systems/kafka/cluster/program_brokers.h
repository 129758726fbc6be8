// Implements `[cluster.program]`, where the brokers are an unmodified program such as Apache Kafka.
#pragma once

#include <memory>

#include "harness/run/run.h"
#include "harness/run/servers.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Returns whether one of the program's templates has {{word}}.
bool uses_template(const ProgramSpec& program, std::string_view word);

/// Reports errors in `[cluster.program]` and in the servers beside it, and what the program lacks.
void check_program_brokers(const Scenario& scenario, Problems& problems);

/// Adds the servers beside the brokers, and the faults and probes of all programs.
void add_program_brokers(Topology& topology, const Scenario& scenario);
std::unique_ptr<Servers> add_program_brokers(Run& run);

}  // namespace faultline::harness
