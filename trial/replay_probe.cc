#include "trial/replay_probe.h"

#include <algorithm>

#include "broker/coordinator/group_coordinator.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "checkers/invariants/partition_finding.h"

namespace faultline::trial {
namespace {

std::vector<std::string> sorted_state(const coordinator::StateMachine& machine) {
  std::vector<std::string> lines = machine.durable_state();
  std::ranges::sort(lines);
  return lines;
}

void look_at_shard(TrialState& state, std::int32_t node, coordinator::Shard& shard) {
  const Outcome<std::unique_ptr<coordinator::StateMachine>> replayed = shard.replayed();
  if (!replayed) return;  // the shard is over, or its disk fails
  const std::vector<std::string> held = sorted_state(shard.machine<coordinator::StateMachine>());
  const std::vector<std::string> logged = sorted_state(**replayed);
  if (held == logged) return;
  const auto [in_memory, in_log] = std::ranges::mismatch(held, logged);
  state.report({checkers::finding_about(
      checkers::anomaly::coordinator_differs, {}, "{} coordinates {} with \"{}\", where a replay of that log gives \"{}\"",
      checkers::part::Node{node}, shard.partition().name(), in_memory == held.end() ? "nothing" : *in_memory,
      in_log == logged.end() ? "nothing" : *in_log)});
}

}  // namespace

void look_at_coordinators(TrialState& state, Broker& broker) {
  for (const coordinator::Shards* shards : {&broker.groups().shards(), &broker.transactions().shards()}) {
    const auto serving = shards->all();
    if (!serving) continue;
    for (const std::shared_ptr<coordinator::Shard>& shard : *serving) look_at_shard(state, broker.node_id(), *shard);
  }
}

}  // namespace faultline::trial
