#include "campaign/hunt/grounds.h"

#include <string_view>
#include <utility>

#include "base/check.h"
#include "trial/scenario_file.h"

namespace faultline::hunt {

std::vector<trial::Scenario> built_in_grounds() {
  static constexpr std::pair<std::string_view, std::string_view> files[] = {
#include "grounds.inc"
  };
  std::vector<trial::Scenario> grounds;
  for (const auto& [name, text] : files) {
    trial::ReadScenario read = trial::read_scenario(text, name);
    ENSURE(read.problems.empty());
    grounds.push_back(std::move(read.scenario));
  }
  return grounds;
}

bool promises_timing(const trial::Scenario& ground) {
  return ground.liveness.write_stall || ground.checks.produce_p99 || !ground.properties.empty();
}

}  // namespace faultline::hunt
