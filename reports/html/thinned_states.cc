#include "reports/html/thinned_states.h"

#include <algorithm>
#include <map>
#include <numeric>

#include "base/sort.h"

namespace faultline::reports {
namespace {

enum class StateRank : std::uint8_t { at_instant, turning_point, sample, other };

bool is_turning_point(const ReplicaState& before, const ReplicaState& after) {
  const auto last_epoch = [](const ReplicaState& state) {
    return state.epochs.empty() ? -1 : state.epochs.back().epoch;
  };
  return before.role != after.role || after.end < before.end ||
         after.watermark < before.watermark || last_epoch(before) != last_epoch(after);
}

}  // namespace

std::vector<KeptState> thinned_states(const LogTimeline& log, std::span<const Time> instants,
                                      std::size_t count) {
  const std::vector<ReplicaState>& states = log.states;
  if (states.empty()) return {};
  std::vector<Time> untils(states.size(), no_deadline);
  std::vector<StateRank> ranks(states.size(), StateRank::other);
  std::map<std::string, std::size_t> latest;
  for (std::size_t i = 0; i < states.size(); ++i) {
    const auto [previous, is_first] = latest.try_emplace(states[i].node, i);
    const std::size_t before = std::exchange(previous->second, i);
    if (!is_first) untils[before] = states[i].at;
    if (is_first || is_turning_point(states[before], states[i]))
      ranks[before] = ranks[i] = StateRank::turning_point;
  }

  // Half of the room goes to the states that hold at the ticks of an even clock.
  const auto ticks = static_cast<std::int64_t>(std::max<std::size_t>(count / 2 / latest.size(), 1));
  const Time begin = states.front().at;
  const Duration tick = std::max<Duration>((states.back().at - begin) / ticks, 1ns);
  std::vector<Duration> distances;
  for (std::size_t i = 0; i < states.size(); ++i) {
    distances.push_back(distance_to(instants, states[i].at, untils[i]));
    const bool is_last = untils[i] == no_deadline;
    if (is_last || (untils[i] - begin) / tick > (states[i].at - begin) / tick)
      ranks[i] = std::min(ranks[i], StateRank::sample);
    if (is_last || distances[i] == Duration{}) ranks[i] = StateRank::at_instant;
  }

  std::vector<std::size_t> order(states.size());
  std::iota(order.begin(), order.end(), 0);
  sort_range(order, {}, [&](std::size_t i) { return std::tuple(ranks[i], distances[i], i); });
  order.resize(std::min(order.size(), count));
  sort_range(order);

  std::vector<KeptState> kept;
  for (const std::size_t i : order) kept.push_back({&states[i], untils[i]});
  return kept;
}

}  // namespace faultline::reports
