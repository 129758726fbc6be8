// The applications, their servers and their brokers in one run.
#pragma once

#include "harness/programs/application/baseline.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// A run without faults. It is not checked, and only fills in `seen`.
struct BaselineRun {
  Result<Baseline>& seen;
  /// An earlier fault-free run. It provides the timing of the input and the identity of the
  /// records, and shows when this run is done.
  const Baseline* earlier = nullptr;
};

std::unique_ptr<Deployment> deploy_applications(Run& run, const BaselineRun* as_baseline = nullptr);

}  // namespace faultline::harness
