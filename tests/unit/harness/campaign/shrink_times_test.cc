#include "harness/shrink/times.h"

#include "catch2.h"
#include "scenarios.h"

using namespace faultline;
using namespace faultline::harness;
using harness::Scenario;

namespace {

Scenario two_faults() {
  return harness::scenario_from(R"(
duration = "9s"
[[fault]]
at = "2s"
kind = "power_loss"
node = "broker-0"
restart_after = "300ms"
[[fault]]
at = "5s"
kind = "pause"
node = "broker-0"
for = "1s"
)");
}

}  // namespace

TEST_CASE("shrink: shortening a pause moves all later faults and the end of the workload forward") {
  REQUIRE(times_of(two_faults()) == std::vector<Duration>{2s, 3s, 4s, 300ms, 1s});
  const Scenario sooner = with_times(two_faults(), {500ms, 3s, 1s, 100ms, 1s});
  CHECK(sooner.faults[0].at == harness::Range<Duration>{500ms, 500ms});
  CHECK(sooner.faults[1].at == harness::Range<Duration>{3500ms, 3500ms});
  CHECK(sooner.duration == 4500ms);
  CHECK(sooner.faults[0].restart_after == harness::Range<Duration>{100ms, 100ms});
  CHECK(with_times(two_faults(), times_of(two_faults())) == two_faults());
}

TEST_CASE("shrink: shorter times have fewer digits, come shortest first, and eventually run out") {
  CHECK(shorter_than(Duration(3'758'123'456)) ==
        std::vector<Duration>{0s, 300ms, 1s, 3s, 3700ms, 3750ms, 3758ms});
  CHECK(shorter_than(1ms) == std::vector<Duration>{0s});
  CHECK(shorter_than(0s).empty());
}

TEST_CASE("shrink: a run that ends sooner has no later faults") {
  const Scenario sooner = ending_at(two_faults(), 3s);
  CHECK(sooner.duration == 3s);
  CHECK(sooner.faults.size() == 1);
  CHECK(harness::problems_of(sooner).empty());
}
