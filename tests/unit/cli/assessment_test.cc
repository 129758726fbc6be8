// An assessment has a verdict only if each of its faults has affected something.
#include "cli/assess/assessment.h"

#include <array>

#include "catch2.h"

namespace faultline::cli {
namespace {

// No standard fault is idle in a healthy cluster, so this one is made too short to meet a packet.
reports::Conclusion conclusion_of_isolation(Duration length) {
  using namespace harness::assess;
  const StandardFault fault{"isolate",
                            "leader isolated",
                            StandardFault::Shape::single,
                            {{harness::FaultKind::partition, "leader of orders-", 0s, length}}};
  Assessment assessment;
  assessment.requirements = {{"no-loss", {Column::lost}}};
  Runs runs(1, [](std::uint64_t) { return true; });
  assessment.rows = measure_rows(runs, assessment.setup, std::array{&fault}, {1, 1}).value();
  return conclusion_of(assessment);
}

TEST_CASE("assess: a fault that has had no effect gives no verdict", "[ci]") {
  const reports::Conclusion idle = conclusion_of_isolation(1ns);
  CHECK(idle.exit_code() == ExitCode::no_verdict);
  CHECK(idle.headline().starts_with("no verdict"));
  CHECK(idle.reason().contains("the fault had no effect"));

  CHECK(conclusion_of_isolation(100ms).outcome() == reports::Outcome::passed);
}

}  // namespace
}  // namespace faultline::cli
