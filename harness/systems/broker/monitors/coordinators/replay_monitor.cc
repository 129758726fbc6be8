#include "harness/systems/broker/monitors/coordinators/replay_monitor.h"

#include <algorithm>

#include "base/sort.h"
#include "broker/coordinator/group_coordinator.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "checkers/invariants/partition_finding.h"

namespace faultline::harness {
namespace {

std::vector<std::string> sorted_state(const coordinator::StateMachine& machine) {
  std::vector<std::string> lines = machine.durable_state();
  sort_range(lines);
  return lines;
}

// Shortens a line, which may describe a whole group. Keeps the beginning, which names the line's
// subject, and the text around `differs_at`.
std::string gist_of(const std::string& line, std::size_t differs_at) {
  constexpr std::size_t context = 40;
  const std::size_t from = differs_at > 2 * context ? differs_at - context : 0;
  const std::size_t until = differs_at + context;
  if (line.empty()) return "nothing";
  return (from > 0 ? line.substr(0, context) + " ... " : "") + line.substr(from, until - from) +
         (until < line.size() ? " ..." : "");
}

void check_shard(BrokerState& state, std::int32_t node, coordinator::Shard& shard) {
  const auto replayed = shard.replayed();
  if (state.run.skips(!replayed,
                      "coordinators that could not replay their logs, because they had stopped or "
                      "a disk was failing"))
    return;

  const std::vector<std::string> held = sorted_state(shard.machine<coordinator::StateMachine>());
  const std::vector<std::string> logged = sorted_state(**replayed);
  state.run.count(rule_sets::coordinators);
  if (held == logged) return;

  const auto [in_memory, in_log] = std::ranges::mismatch(held, logged);
  const std::string one = in_memory == held.end() ? "" : *in_memory;
  const std::string other = in_log == logged.end() ? "" : *in_log;
  const auto differs_at =
      static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());

  checkers::Finding finding = checkers::finding_about(
      checkers::anomaly::coordinator_differs, {},
      "{} coordinates {} with \"{}\", where a replay of that log gives \"{}\"",
      checkers::part::Node{node}, shard.partition().name(), gist_of(one, differs_at),
      gist_of(other, differs_at));
  finding.also_about = {shard.partition().topic_partition()};
  state.report({std::move(finding)});
}

}  // namespace

void ReplayMonitor::read_running(Broker& broker) {
  for (const coordinator::Shards* shards :
       {&broker.groups().shards(), &broker.transactions().shards()}) {
    const auto serving = shards->all();
    if (state_.run.skips(
            !serving,
            "brokers whose coordinators were loading, because they have no state to compare yet"))
      continue;
    for (const std::shared_ptr<coordinator::Shard>& shard : *serving)
      check_shard(state_, broker.node_id(), *shard);
  }
}

}  // namespace faultline::harness
