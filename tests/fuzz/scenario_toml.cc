// Treats arbitrary bytes as a scenario file. The reader must return a scenario or a list of
// problems. A valid scenario must be unchanged after it is written and read back.
#include <string>

#include "app/system.h"
#include "base/bytes.h"
#include "base/check.h"
#include "harness/scenario/scenario_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const harness::ReadScenario first =
      harness::read_scenario(harness::application_system(), as_text({data, size}), "fuzz");
  if (!first.problems.empty()) return 0;
  const harness::ReadScenario second = harness::read_scenario(
      harness::application_system(), harness::write_scenario(first.scenario), "fuzz");
  ENSURE(second.problems.empty());
  ENSURE(second.scenario == first.scenario);
  return 0;
}
