#include "reports/html/snapshots.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/sort.h"

namespace faultline::reports {
namespace {

constexpr std::size_t losses_shown = 3;

// Returns whether a log that shrinks from `before` to `end` loses the record of the finding.
bool loses_subject(const LogTimeline& log, std::int64_t before, std::int64_t end) {
  return !log.offsets.empty() && end <= log.offsets.front() && log.offsets.front() < before;
}

// Returns the times at which a replica's log shrank, keeping only the few closest to `instants`. If
// the finding's offset was ever lost, only those losses count.
std::vector<Time> nearest_losses(const LogTimeline& log, std::span<const Time> instants) {
  std::vector<Time> losses;
  std::vector<Time> named;
  std::map<std::string, std::int64_t> ends;
  for (const ReplicaState& state : log.states) {
    const std::int64_t before = std::exchange(ends[state.node], state.end);
    if (before > state.end) losses.push_back(state.at);
    if (loses_subject(log, before, state.end)) named.push_back(state.at);
  }

  if (!named.empty()) losses = std::move(named);
  sort_range(losses, {}, [&](Time at) { return distance_to(instants, at, at); });
  losses.resize(std::min(losses.size(), losses_shown));
  return losses;
}

}  // namespace

std::vector<Snapshot> snapshots_of(const LogTimeline& log, std::span<const Time> instants) {
  if (log.states.empty()) return {};
  std::set<Time> times(instants.begin(), instants.end());
  for (const Time at : nearest_losses(log, instants)) times.insert(at);
  times.insert(log.states.back().at);

  std::vector<Snapshot> snapshots;
  std::map<std::string, Snapshot::Replica> replicas;
  auto next = log.states.begin();
  for (const Time at : times) {
    for (; next != log.states.end() && next->at <= at; ++next) {
      Snapshot::Replica& replica = replicas[next->node];
      const std::int64_t before = std::exchange(replica.state, *next).end;
      if (next->at < at || next->end >= before) continue;
      replica.lost_from = next->end;
      replica.lost_until = before;
    }
    if (replicas.empty()) continue;
    snapshots.push_back({.at = at});
    for (auto& [node, replica] : replicas) {
      snapshots.back().replicas.push_back(replica);
      replica.lost_from = replica.lost_until = 0;
    }
  }
  return snapshots;
}

}  // namespace faultline::reports
