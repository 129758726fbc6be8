#include "harness/hunt/strategies.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "harness/hunt/profiles.h"
#include "harness/scenario/draw.h"

namespace faultline::harness {

namespace {

constexpr std::int64_t swarm_families_max = 6;
constexpr std::int64_t change_points_max = 3;
constexpr std::size_t priority_levels = 6;  // below the highest, which all other links and disks share

// The links between servers and their disks, each as the fault that slows it.
std::vector<harness::FaultSpec> delays_of(const harness::Scenario& drawn) {
  const std::vector<std::string> servers = harness::server_names(drawn);
  std::vector<harness::FaultSpec> delays;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    for (std::size_t j = i; j < servers.size(); ++j) {
      harness::FaultSpec& delay = delays.emplace_back();
      delay.kind = i == j ? harness::FaultKind::slow_disk : harness::FaultKind::slow_network;
      delay.node = servers[i];
      if (i != j) delay.peer = servers[j];
    }
  }
  return delays;
}

void add_delay(harness::Scenario& drawn, harness::FaultSpec delay, Duration from, Duration latency) {
  if (delay.kind == harness::FaultKind::slow_disk) latency /= 8;  // one step of a server is several operations
  delay.id = "priority@" + std::to_string(drawn.faults.size());
  delay.at = {from, from};
  delay.lasts = {drawn.duration - from, drawn.duration - from};
  delay.latency = {latency, latency};
  drawn.faults.push_back(std::move(delay));
}

}  // namespace

Attempt draw_random(const harness::Scenario& profile, std::uint64_t seed) {
  harness::Scenario all = profile;
  all.swarm.clear();
  return {harness::draw(all, seed).scenario, seed};
}

Attempt draw_swarm(const harness::Scenario& profile, std::uint64_t seed) {
  RandomStream random = RandomSource(seed).stream("hunt: swarm");
  harness::Scenario few = profile;
  std::erase(few.swarm, harness::SwarmGroup::chaos);
  auto& families = few.chaos.families;
  const std::int64_t kept = random.between(1, swarm_families_max);
  while (std::ssize(families) > kept) families.erase(std::next(families.begin(), random.between(0, std::ssize(families) - 1)));
  // Together the few strike about as often as all would.
  for (auto& [name, family] : families) {
    if (promises_timing(profile)) break;
    const Duration even = family.every / std::ssize(profile.chaos.families) * std::ssize(families);
    family.every = random.between(even / 2, even * 2);
  }
  return {harness::draw(few, seed).scenario, seed};
}

Attempt draw_priorities(const harness::Scenario& profile, std::uint64_t seed) {
  Attempt attempt = draw_swarm(profile, seed);
  if (promises_timing(profile)) return attempt;
  harness::Scenario& drawn = attempt.scenario;
  RandomStream random = RandomSource(seed).stream("hunt: priorities");
  std::vector<harness::FaultSpec> delays = delays_of(drawn);
  random.shuffle(std::span(delays));
  Duration latency = random.between(Duration(100us), Duration(1ms));
  for (std::size_t rank = 0; rank < priority_levels; ++rank, latency *= 2) {
    if (rank < delays.size()) add_delay(drawn, delays[rank], {}, latency);
  }
  for (std::int64_t left = random.between(1, change_points_max); left > 0; --left) {
    const Duration at = random.between(Duration{}, drawn.duration - 1us);
    latency *= 2;
    add_delay(drawn, delays[random.below(delays.size())], at, latency);
  }
  return {harness::draw(drawn, seed).scenario, seed};
}

}  // namespace faultline::harness
