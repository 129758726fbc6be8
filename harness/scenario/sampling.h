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
#include <optional>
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
  /// The id and a description of each [[fault]], including those that have no target in this seed.
  std::vector<std::pair<std::string, std::string>> stated_faults{};
  bool has_chaos = false;  // Whether a family of [chaos] is on in this seed.
  /// If `swarm` had "clients", the scenario with all of them.
  std::optional<Scenario> with_all_clients{};

  /// Returns whether the feature `what` stays enabled for this seed. The probability is 1/2 if the
  /// scenario's `swarm` lists `group`, and 1 otherwise.
  bool stays(SwarmGroup group, const std::string& what);
  /// Narrows `range` to one of its values.
  void fix(const std::string& what, Range<std::int64_t>& range);
};

/// Returns whether the scenario passes although something that it states has not happened.
bool tolerates_omissions(const Scenario& scenario);

SampledScenario sample(const Scenario& scenario, std::uint64_t seed);

/// Narrows the ranges of a fault that is a step. `fault` has an id, and `sampled` is of its run.
void sample_step(SampledScenario& sampled, FaultSpec& fault);

/// Returns the random streams of the fault called `id`.
RandomSource fault_source(std::uint64_t seed, std::string_view id);

/// Picks one of `names`. Removing any other name does not change the choice. Requires: names is not
/// empty.
const std::string& pick_name(RandomStream random, const std::vector<std::string>& names);

/// Returns a client's pauses, unchanged in half of the calls. Otherwise they are twice as long, or
/// halved up to `halvings_max` times.
inline Range<Duration> varied_pauses(Range<Duration> pauses, int halvings_max,
                                     RandomStream& random) {
  if (random.chance({1, 2})) return pauses;
  const std::int64_t divisor = std::int64_t{1} << random.between(0, halvings_max);
  if (divisor == 1) return {2 * pauses.low, 2 * pauses.high};
  // Scenarios do not allow pauses of any length.
  const auto shorter = [&](Duration pause) {
    return std::max(pause / divisor, std::min<Duration>(pause, 1ms));
  };
  return {shorter(pauses.low), shorter(pauses.high)};
}

}  // namespace faultline::harness
