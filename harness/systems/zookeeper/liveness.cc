#include "harness/systems/zookeeper/liveness.h"

#include <fmt/format.h>

namespace faultline::harness::zk {
namespace {

constexpr checkers::RuleSet awaited_states{"states that a healed ensemble had to reach",
                                           {checkers::anomaly::no_progress}};

}  // namespace

bool await_progress(Run& run, const std::function<std::string()>& missing, Duration extra) {
  run.count(awaited_states);
  const Duration bound = run.scenario.liveness_bound + extra;
  if (run.wait_until([&] { return missing().empty(); }, after(run.world.now(), bound))) return true;
  run.report({.anomaly = std::string(checkers::anomaly::no_progress),
              .sentence = fmt::format("after {} s without faults, {}", bound / 1s, missing())});
  return false;
}

}  // namespace faultline::harness::zk
