// Any bytes as a scenario file. Reading ends in a scenario or in problems, and what was read without a
// problem is written and read back equal.
#include <string>

#include "base/bytes.h"
#include "base/check.h"
#include "trial/scenario_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const trial::ReadScenario first = trial::read_scenario(as_text({data, size}), "fuzz");
  if (!first.problems.empty()) return 0;
  const trial::ReadScenario second = trial::read_scenario(trial::write_scenario(first.scenario), "fuzz");
  ENSURE(second.problems.empty());
  ENSURE(second.scenario == first.scenario);
  return 0;
}
