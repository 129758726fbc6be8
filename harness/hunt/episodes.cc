#include "harness/hunt/episodes.h"

#include <algorithm>
#include <cmath>

#include "harness/scenario/scenario_file.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

// A start is expensive if it takes this long, and at least a third as long as the rest of its run.
constexpr double expensive_start_seconds = 2;
constexpr int workloads_per_run = 8;
constexpr Duration episode_length_max = 10s;
// At least one episode in this many may restart a server, whatever that costs.
constexpr double episodes_per_restart_max = 10;

bool has_expensive_start(const RunCost& cost, std::uint64_t runs) {
  return runs > 0 && cost.set_up_seconds >= expensive_start_seconds * static_cast<double>(runs) &&
         3 * cost.set_up_seconds >= cost.other_seconds;
}

// A stated [[fault]] and a bound on times mean exactly the profile's own timeline.
bool is_free(const Scenario& profile) {
  return profile.faults.empty() && !profile.chaos.families.empty() &&
         profile.chaos.intensity.numerator > 0 && profile.properties.empty() &&
         !profile.system->hunting().promises_timing(profile);
}

// Restarts get about half as much time as the rest of all episodes.
Ratio ration_of(const RunCost& cost) {
  const double start = cost.set_up_seconds / static_cast<double>(cost.servers);
  const double rest = cost.other_seconds - start * static_cast<double>(cost.restarts);
  const double episode = std::max(rest, 1e-3) / static_cast<double>(cost.episodes);
  const double one_in = std::clamp(std::round(2 * start / episode), 2.0, episodes_per_restart_max);
  return {1, static_cast<std::uint32_t>(one_in)};
}

}  // namespace

RunCost& RunCost::operator+=(const RunCost& other) {
  set_up_seconds += other.set_up_seconds;
  other_seconds += other.other_seconds;
  servers += other.servers;
  restarts += other.restarts;
  episodes += other.episodes;
  return *this;
}

Scenario fitted_to_cost(const Scenario& profile, const RunCost& cost, std::uint64_t runs) {
  Scenario fitted = profile;
  if (!has_episodes(profile)) {
    const Topology topology = topology_of(profile);
    const bool has_earned = cost.episodes > 0 || has_expensive_start(cost, runs);
    if (!topology.has_server_programs || !is_free(profile) || !has_earned) return fitted;
    fitted.episodes.length = std::min(profile.duration / 2, episode_length_max);
    Duration delay_max{};
    for (const auto& [name, family] : profile.chaos.families)
      delay_max = std::max(delay_max, family.delay ? family.delay->high : Duration{});
    if (delay_max >= fitted.episodes.length) fitted.episodes.length += delay_max;
    fitted.episodes.from = profile.chaos.from;
    fitted.episodes.when = topology.probes;
    fitted.episodes.when.emplace_back(any_moment);
    fitted.duration = profile.duration * workloads_per_run;
    fitted.chaos = {.families = profile.chaos.families};
    if (!problems_of(fitted).empty()) return profile;
  }
  if (!profile.episodes.restarts && cost.episodes > 0 && cost.servers > 0)
    fitted.episodes.restarts = ration_of(cost);
  return fitted;
}

}  // namespace faultline::harness
