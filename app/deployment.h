// Puts a run of applications together: the cluster, and the applications with their
// dependencies.
#pragma once

#include "app/explain/run_result.h"
#include "app/run/applications.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// What a run yields. The traces are complete unless there is a failure.
struct RunEnd {
  std::vector<TracedApp> applications;
  std::optional<RunFailure> failure;
};

/// Called in place of Deployment::check().
using OnRunEnd = std::function<void(Run& run, const RunEnd& end)>;

/// Each expectation gets its program from the run's scenario.
std::unique_ptr<Deployment> deploy_applications(Run& run, RunSetting setting, OnRunEnd on_end);
/// Returns a deployment that only reports why the applications cannot be run.
std::unique_ptr<Deployment> deploy_without_applications(Run& run, std::string reason);

/// Makes a whole run with deploy_applications().
RunResult run_applications(const SampledScenario& sampled, const RunSetting& setting,
                           const RunOptions& options, const OnRunEnd& on_end);

/// Checks the traces, and reports the findings to the run.
AppRunResult report_run(Run& run, const RunEnd& end);

}  // namespace faultline::harness
