// sample() turns a scenario and a seed into the concrete scenario of one run. In the result, every
// fault is explicit, every range is fixed, and every swarm-tested feature is either on or off. Only
// the clients and the simulator still make random choices during the run.
//
// Every value has its own random stream, named after its purpose. So removing a fault, a fault
// family, a knob or a client changes no other value. A fault's target is the node with the highest
// hash, so removing a node affects only its own faults. Sampling the result again leaves it
// unchanged, so it can be saved, edited and rerun without side effects on other values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// A scenario during and after sampling.
struct SampledScenario {
  Scenario scenario;
  RandomSource source;
  /// A human-readable list of what was switched off and what was sampled: "chaos.kill off", "knob x
  /// = 1".
  std::vector<std::string> mask{};
  /// The ids of the faults in the order in which they were given. `scenario` has them by time.
  std::vector<std::string> fault_ids{};

  /// Returns whether the feature `what` stays enabled for this seed. The probability is 1/2 if the
  /// scenario's `swarm` lists `group`, and 1 otherwise.
  bool stays(SwarmGroup group, const std::string& what);
  /// Narrows `range` to one of its values.
  void fix(const std::string& what, Range<std::int64_t>& range);
};

SampledScenario sample(const Scenario& scenario, std::uint64_t seed);

/// Returns the random streams of the fault called `id`.
RandomSource fault_source(std::uint64_t seed, std::string_view id);

/// Picks one of `names`. Removing any other name does not change the choice. Requires: names is not
/// empty.
const std::string& pick_name(RandomStream random, const std::vector<std::string>& names);

}  // namespace faultline::harness
