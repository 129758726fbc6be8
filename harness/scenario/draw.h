// draw(): from a scenario and a seed to the scenario of that one run, in which nothing is left to chance but what the clients and
// the simulator draw as they go: every fault explicit, every range fixed, every switch of the swarm thrown.
//
// Every value has a stream of its own, named after what it is for: taking a fault, a family, a knob or a client away moves no
// other value. Nodes are picked so too: the highest of one hash per node wins, and a node that goes takes only its own faults.
// The result drawn again is itself, which is what makes it an artifact: edit it, and only what you edited changes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// A scenario while it is drawn, and afterwards.
struct DrawnScenario {
  Scenario scenario;
  RandomSource source;
  std::vector<std::string> mask{};  // what was switched off and what was drawn, for people: "chaos.kill off", "knob x = 1"

  /// Whether `what` stays on under this seed. It does, unless the scenario swarms `group`.
  bool stays(SwarmGroup group, const std::string& what);
  /// Makes `range` one of its values.
  void fix(const std::string& what, Range<std::int64_t>& range);
};

DrawnScenario draw(const Scenario& scenario, std::uint64_t seed);

/// The streams of the fault called `id`.
RandomSource fault_source(std::uint64_t seed, std::string_view id);

/// One of `names`: removing any other name does not change the choice. Requires: names is not empty.
const std::string& pick_name(RandomStream random, const std::vector<std::string>& names);

}  // namespace faultline::harness
