#include "harness/systems/zookeeper/liveness.h"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::harness::zk {
namespace {

constexpr checkers::RuleSet awaited_states{"states that a healed ensemble had to reach",
                                           {checkers::anomaly::no_progress}};

}  // namespace

std::string stuck_client(const RunState& state, Time since) {
  for (const ClientSpec& client : state.spec.clients) {
    const bool only_waits =
        client.workload == Workload::election || client.workload == Workload::discovery;
    const auto done_at = state.step_done_at.find(client.name);
    if (!only_waits && (done_at == state.step_done_at.end() || done_at->second <= since))
      return client.name + " has not made a step";
  }
  return {};
}

std::string false_belief(const RunState& state) {
  if (has_workload(state.spec, Workload::election) && state.election.leaders() != 1)
    return fmt::format("{} clients believe that they lead", state.election.leaders());
  for (const ClientSpec& client : state.spec.clients) {
    if (client.workload == Workload::discovery && !state.registry.is_known_to(client.name))
      return client.name + " has a wrong list of services";
  }
  return {};
}

bool await_progress(Run& run, const std::function<std::string()>& missing, Duration extra) {
  run.count(awaited_states);
  const Duration bound = run.scenario.liveness_bound + extra;
  if (run.wait_until([&] { return missing().empty(); }, after(run.world.now(), bound))) return true;
  run.report({.anomaly = std::string(checkers::anomaly::no_progress),
              .sentence = fmt::format("after {} s without faults, {}", bound / 1s, missing())});
  return false;
}

}  // namespace faultline::harness::zk
