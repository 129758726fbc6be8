#include "harness/systems/operations/built_in_scenarios.h"

namespace faultline::harness::operations {

std::span<const ScenarioFile> built_in_scenarios() {
  static constexpr ScenarioFile files[] = {
#include "operations_scenarios.inc"
  };
  return files;
}

}  // namespace faultline::harness::operations
