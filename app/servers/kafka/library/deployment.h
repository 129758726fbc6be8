// A run in which a client library is the suspect. Its workload runs as an application does, behind
// the same proxy. But it has no input and no baseline, because it prints its own history, which
// checkers/library/ checks.
#pragma once

#include <memory>

#include "harness/run/run.h"

namespace faultline::harness {

/// Requires: tests_library(run.scenario).
std::unique_ptr<Deployment> library_deployment(Run& run);

}  // namespace faultline::harness
