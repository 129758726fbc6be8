// Tests how a hunt fits a profile to what its runs have cost, and how episodes shrink.
#include "catch2.h"
#include "harness/hunt/episodes.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/shrink/search.h"
#include "harness/systems/broker/system.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

Scenario profile_of_program(const std::string& more = "") {
  ReadScenario read = read_scenario(kafka_system(), more + R"(
    duration = "10s"
    topic = [{ name = "orders" }]
    producer = [{ name = "writer" }]
    chaos = { from = "1s", kill = {}, pause = {} }
    cluster.program = { command = ["broker"], ready.port = 9092, probes.leads = "leads" }
  )",
                                    "profile");
  REQUIRE(read.problems.empty());
  return read.scenario;
}

}  // namespace

TEST_CASE("episodes: a profile gets them only once its start has proved expensive") {
  const Scenario profile = profile_of_program();
  CHECK(fitted_to_cost(profile, {}, 0) == profile);
  CHECK(fitted_to_cost(profile, {.set_up_seconds = 1, .other_seconds = 1, .servers = 1}, 1) ==
        profile);

  const RunCost expensive{.set_up_seconds = 15, .other_seconds = 10, .servers = 1};
  const Scenario fitted = fitted_to_cost(profile, expensive, 1);
  CHECK(has_episodes(fitted));
  CHECK(fitted.episodes.from == 1s);
  CHECK(fitted.duration > profile.duration);
  CHECK(fitted.episodes.when == std::vector<std::string>{"leads", std::string(any_moment)});

  const Scenario written = profile_of_program(R"(fault = [{ at = "1s", kind = "kill" }])");
  CHECK(fitted_to_cost(written, expensive, 1) == written);
}

TEST_CASE("episodes: they are long enough for a fault that comes long after its probe") {
  Scenario profile = profile_of_program();
  profile.chaos.families.at("kill").when = "leads";
  profile.chaos.families.at("kill").delay = Range<Duration>{1s, 20s};
  const Scenario fitted =
      fitted_to_cost(profile, {.set_up_seconds = 15, .other_seconds = 10, .servers = 1}, 1);
  CHECK(fitted.episodes.length > 20s);
}

TEST_CASE("episodes: the dearer a start is, the fewer of them restart a server") {
  const auto one_in = [](double start) {
    const RunCost cost{.set_up_seconds = start,
                       .other_seconds = 20 + 2 * start,
                       .servers = 1,
                       .restarts = 2,
                       .episodes = 20};
    return fitted_to_cost(profile_of_program(), cost, 1).episodes.restarts.value().denominator;
  };
  CHECK(one_in(0.5) == 2);
  CHECK(one_in(3) == 6);
  CHECK(one_in(100) == 10);
}

TEST_CASE("episodes: the shrinker gives no fault a time before its episode") {
  Scenario scenario = profile_of_program();
  scenario.chaos = {};
  scenario.episodes.length = 1s;
  for (const Duration at : {Duration(500ms), Duration{}}) {
    FaultSpec& fault = scenario.faults.emplace_back();
    fault.turn = std::ssize(scenario.faults);
    fault.at = {at, at};
  }
  for (const Scenario& smaller : one_step_smaller(sample(scenario, 1).scenario)) {
    for (const FaultSpec& fault : smaller.faults) CHECK(fault.at.low >= 0s);
  }
}
