#include "harness/systems/kafka/stalled_groups.h"

#include <algorithm>

#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/workloads/groups.h"

namespace faultline::harness {
namespace {

// A member whose own pauses can outlast its timeouts causes its errors itself.
bool is_prompt(const Scenario& scenario, const Members& members, Duration timeout,
               Duration commit_every) {
  constexpr int attempts_min = 8;  // Within the bound.
  const Duration cycle = members.every.high + 2 * members.work.high;
  return cycle < timeout &&
         attempts_min * (cycle + members.away.high + commit_every) < catch_up_bound(scenario);
}

}  // namespace

void narrow_to_subscriptions(SteadyTopics& steady, const ScenarioClients& clients) {
  for (const Members* group : groups_of(clients.state().scenario)) {
    const std::vector<std::string> now = subscribed_topics(clients, *group);
    std::erase_if(steady.try_emplace(group->name, now).first->second,
                  [&](const std::string& topic) { return std::ranges::count(now, topic) == 0; });
  }
}

LivenessFailure stalled_group(RunState& state, const RecentWork& work, const SteadyTopics& steady,
                              Time overdue) {
  const Scenario& scenario = state.scenario;
  std::vector<const Members*> prompt;
  for (const Group& group : state.spec.groups) {
    const ClientTimes times = times_of(scenario, group);
    if (is_prompt(scenario, group, times.rebalance, times.commit_every)) prompt.push_back(&group);
  }
  for (const Pipeline& pipeline : state.spec.pipelines) {
    const ClientTimes times = times_of(scenario, pipeline);
    const bool fences_itself =
        pipeline.transactional_ids > 0 && pipeline.transactional_ids < pipeline.count;
    if (!fences_itself &&
        is_prompt(scenario, pipeline, std::min(times.rebalance, times.transaction), Duration{}))
      prompt.push_back(&pipeline);
  }

  for (const Members* group : prompt) {
    const std::string error = state.groups.last_error(group->name);
    if (error.empty() || work.has_committed(group->name)) continue;
    // For partitions_of(), no topics would mean all.
    const auto topics = steady.find(group->name);
    if (topics == steady.end() || topics->second.empty()) continue;
    for (const TopicPartition& partition : state.partitions_of(topics->second)) {
      if (work.has_written_to(state.history_partition(partition), overdue))
        return {std::string(group_behind),
                "group " + group->name + " had committed nothing, although " +
                    to_string(partition) + " had new records; the last error was: " + error,
                partition};
    }
  }
  return {};
}

}  // namespace faultline::harness
