// The first step: set up the servers, make the input, and run the baselines. A baseline is a run
// without faults, and defines what is expected of a program under faults.
#pragma once

#include <memory>

#include "app/explain/baseline_failure.h"
#include "app/run/applications.h"

namespace faultline::harness {

/// All that the runs with faults have in common.
struct Prepared {
  std::shared_ptr<const ServerData> servers;
  std::shared_ptr<const ScenarioInput> input;
  std::vector<Baseline> baselines{};  // One for each entry of applications_of().
  std::size_t runs = 0;               // The number of runs that the baselines took.

  RunSetting setting() const;
  std::vector<TracedApp> applications() const;
  /// Returns the number of records that the harness writes.
  std::size_t input_size() const { return input->ids->keys.size(); }
};

/// The result is cached in this process and its forks. It does not depend on the scenario's faults.
/// Requires: the scenario was sampled, and has a program.
const Result<Prepared, BaselineFailure>& prepare_applications(const Scenario& sampled,
                                                              const OnStatus& on_status = {});

/// Returns the expectations of a run about which nothing is known yet.
std::vector<Expectation> first_expectations(const Scenario& scenario, const ScenarioInput& input);

}  // namespace faultline::harness
