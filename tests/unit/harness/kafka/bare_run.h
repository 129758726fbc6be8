// The state of a run that has no deployment, for tests of single parts.
#pragma once

#include "harness/systems/broker/broker_state.h"

namespace faultline::harness {

struct BareRun {
  BareRun(const Scenario& scenario, std::uint64_t seed, sim::World& world)
      : sampled{scenario, RandomSource(seed)}, run(world, sampled, options) {}

  const SampledScenario sampled;
  const RunOptions options{};
  Run run;
  BrokerState state{run};
};

}  // namespace faultline::harness
