#include "harness/hunt/strategies.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/sampling.h"
#include "harness/system.h"

namespace faultline::harness {

namespace {

constexpr std::int64_t swarm_families_max = 6;

}  // namespace

void vary_workload(const Scenario& profile, Scenario& sampled, RandomStream& random) {
  if (!profile.swarm.empty() && !profile.system->hunting().promises_timing(profile))
    profile.system->hunting().vary_workload(profile, sampled, random);
}

Attempt sample_random(const harness::Scenario& profile, std::uint64_t seed) {
  harness::Scenario all = profile;
  all.swarm.clear();
  return {harness::sample(all, seed).scenario, seed};
}

Attempt sample_swarm(const harness::Scenario& profile, std::uint64_t seed) {
  RandomStream random = RandomSource(seed).stream("hunt: swarm");
  harness::Scenario few = profile;
  std::erase(few.swarm, harness::SwarmGroup::chaos);
  auto& families = few.chaos.families;
  const std::int64_t kept = random.between(1, swarm_families_max);
  while (std::ssize(families) > kept)
    families.erase(std::next(families.begin(), random.between(0, std::ssize(families) - 1)));
  // The chosen families together inject faults about as often as all families would.
  for (auto& [name, family] : families) {
    if (profile.system->hunting().promises_timing(profile)) break;
    const Duration even = family.every / std::ssize(profile.chaos.families) * std::ssize(families);
    family.every = random.between(even / 2, even * 2);
  }
  Attempt attempt{harness::sample(few, seed).scenario, seed};
  vary_workload(profile, attempt.scenario, random);
  return attempt;
}

}  // namespace faultline::harness
