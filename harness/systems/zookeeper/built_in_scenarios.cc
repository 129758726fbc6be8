#include "harness/systems/zookeeper/built_in_scenarios.h"

namespace faultline::harness::zk {

std::span<const ScenarioFile> built_in_scenarios() {
  static constexpr ScenarioFile files[] = {
#include "zookeeper_scenarios.inc"
  };
  return files;
}

}  // namespace faultline::harness::zk
