// Checks one property: Faultline accepts each scenario that it writes, and reads the same scenario
// back.
#pragma once

#include "catch2.h"
#include "harness/hunt/profiles.h"
#include "harness/hunt/strategies.h"
#include "harness/scenario/rule_names.h"
#include "harness/scenario/scenario_file.h"
#include "harness/shrink/search.h"
#include "tier.h"

namespace faultline::harness {

inline Scenario accepted(const System& system, const std::string& text) {
  const ReadScenario read = read_scenario(system, text, "app");
  INFO(text);
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "written"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

inline void check_written(const Scenario& scenario) {
  const std::string text = write_scenario(scenario);
  INFO(text);
  REQUIRE((accepted(*scenario.system, text) == without_idle_rule_names(scenario)));
}

template <class T>
const T& one_of(const std::vector<T>& items, RandomStream& random) {
  return items[random.below(items.size())];
}

/// Follows one of the shrinker's paths for a few steps.
inline void check_shrunk(Scenario scenario, RandomStream& random) {
  for (int step = 0; step < 2; ++step) {
    const std::vector<Scenario> smaller = one_step_smaller(scenario);
    if (smaller.empty()) return;
    scenario = one_of(smaller, random);
    check_written(scenario);
  }
}

/// Checks what the hunt makes of a profile, also when it is shrunk.
inline void check_hunted(const Scenario& profile, RandomStream& random) {
  const System& system = *profile.system;
  INFO(profile.name);
  check_written(profile);
  std::vector<std::string> probes;
  for (const Probe* probe : system.catalog().probes) {
    if (system.targeting().can_reach(*probe, profile)) probes.emplace_back(probe->name);
  }
  Attempt attempt = sample_swarm(profile, random.next());
  for (int step = 0; step < 3; ++step)
    attempt = mutate(profile, attempt, profile.duration * step / 2, probes, random);
  check_written(attempt.scenario);

  // The shrinker's candidates grow with the square of the faults.
  std::vector<FaultSpec>& faults = attempt.scenario.faults;
  faults.resize(std::min<std::size_t>(faults.size(), 3));
  if (random.chance({for_this_tier(5u), 5})) check_shrunk(attempt.scenario, random);
}

}  // namespace faultline::harness
