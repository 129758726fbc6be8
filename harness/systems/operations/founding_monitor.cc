#include "harness/systems/operations/founding_monitor.h"

#include <fmt/format.h>

#include <utility>

namespace faultline::harness::operations {
namespace {

constexpr checkers::RuleSet foundings_compared{"first entries of voters that were compared",
                                               {second_founding}};

}  // namespace

void FoundingMonitor::watch(sim::NodeId machine, quorum::Node& node) {
  compare(machine, node.core());
  node.on_step(
      [this, machine](const raft::Core& core, const raft::Effects&) { compare(machine, core); });
}

void FoundingMonitor::compare(sim::NodeId machine, const raft::Core& core) {
  const raft::Index first(1);
  if (founders_.contains(machine) || core.log().base().index >= first ||
      core.log().last().index < first)
    return;
  const raft::VoterSet& own = founders_[machine] =
      std::get<raft::VotersChanged>(core.log().at(first).body).voters;
  run_.count(foundings_compared);
  for (const auto& [other, founders] : founders_) {
    if (founders == own || std::exchange(has_reported_, true)) continue;
    run_.report({.anomaly = std::string(second_founding),
                 .sentence = fmt::format(
                     "{} has begun another history than the one that the voter {} has on its disk",
                     run_.world.name_of(machine), run_.world.name_of(other))});
  }
}

}  // namespace faultline::harness::operations
