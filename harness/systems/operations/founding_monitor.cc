#include "harness/systems/operations/founding_monitor.h"

#include <fmt/format.h>

#include <utility>

namespace faultline::harness::operations {
namespace {

constexpr checkers::RuleSet foundings_compared{"first entries of voters that were compared",
                                               {second_founding}};

}  // namespace

void FoundingMonitor::watch(sim::NodeId machine, quorum::Node& node) {
  compare(machine, node);
  node.on_step(
      [this, machine, &node](const raft::Core&, const raft::Effects&) { compare(machine, node); });
}

void FoundingMonitor::move(sim::NodeId from, sim::NodeId to) {
  if (const auto moved = founders_.extract(from)) founders_[to] = moved.mapped();
}

void FoundingMonitor::compare(sim::NodeId machine, const quorum::Node& node) {
  const raft::Core& core = node.core();
  const raft::Index first(1);
  if (founders_.contains(machine) || core.log().base().index >= first ||
      core.log().last().index < first)
    return;
  const Founding& own = founders_[machine] = {
      node.config().cluster_id, std::get<raft::VotersChanged>(core.log().at(first).body).voters};
  run_.count(foundings_compared);
  for (const auto& [other, founding] : founders_) {
    if (allows_other_clusters_ && founding.cluster_id != own.cluster_id) continue;
    if (founding.voters == own.voters || std::exchange(has_reported_, true)) continue;
    run_.report({.anomaly = std::string(second_founding),
                 .sentence = fmt::format(
                     "{} has begun another history than the one that the voter {} has on its disk",
                     run_.world.name_of(machine), run_.world.name_of(other))});
  }
}

}  // namespace faultline::harness::operations
