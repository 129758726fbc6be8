#include "harness/systems/kafka/tolerance.h"

#include <algorithm>

namespace faultline::harness {

std::vector<std::string> tolerated(const Scenario& scenario) {
  std::vector<std::string> names = scenario.checks.tolerate;
  for (const std::string_view name :
       {checkers::anomaly::int_send_skip, checkers::anomaly::lost_acks_1, checkers::anomaly::lost_acks_0}) {
    if (std::ranges::count(scenario.checks.forbid, name) == 0) names.emplace_back(name);
  }
  return names;
}

bool tolerates(const Scenario& scenario, std::string_view anomaly) {
  return std::ranges::count(tolerated(scenario), anomaly) > 0;
}

}  // namespace faultline::harness
