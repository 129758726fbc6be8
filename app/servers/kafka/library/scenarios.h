// The scenarios in which a client library is the suspect: what they may state, what a seed samples
// in them, and the hunt's profiles.
#pragma once

#include <string>
#include <vector>

#include "harness/programs/program.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {

/// These parameters name the finding that a run waits for, and reports first.
inline constexpr const char* rule_parameter = "rule";
inline constexpr const char* variant_parameter = "variant";

// Each function requires tests_library() of its scenario.
void check_library_tables(const Scenario& scenario, Problems& problems);
/// Sets the workload's seed, unless `parameters.seed` states it, and picks the error codes.
void sample_library_tables(SampledScenario& sampled);
/// Returns a profile for each library and workload.
std::vector<Scenario> library_variants(const Scenario& profile);

/// Returns the command with the workload's seed. Requires: its scenario was sampled.
std::vector<std::string> library_command(const Program& program);
/// Returns the word of the command before its seed, or else the last one.
std::string library_workload(const Program& program);

}  // namespace faultline::harness
