// The state of a run that has no deployment, for tests of single parts.
#pragma once

#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

struct BareRun {
  BareRun(const Scenario& scenario, std::uint64_t seed, sim::World& world)
      : drawn{scenario, RandomSource(seed)}, run(world, drawn, options) {}

  const DrawnScenario drawn;
  const RunOptions options{};
  Run run;
  RunState state{run};
};

}  // namespace faultline::harness
