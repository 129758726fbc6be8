#include "harness/systems/broker/built_in_scenarios.h"

namespace faultline::harness {

std::span<const ScenarioFile> built_in_scenarios() {
  static constexpr ScenarioFile files[] = {
#include "kafka_scenarios.inc"
  };
  return files;
}

}  // namespace faultline::harness
