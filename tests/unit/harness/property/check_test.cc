#include "harness/property/check.h"

#include <cstdlib>
#include <stdexcept>

#include "catch2.h"
#include "harness/campaign/files.h"
#include "harness/systems/broker/property/rapidcheck.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"
#include "runtime/sync.h"

using namespace faultline;
using namespace faultline::property;
using Catch::Matchers::ContainsSubstring;

namespace {

constexpr auto lone_broker = R"(
duration = "2s"
topic = [{ name = "orders" }]
producer = [{ name = "writer", count = 2, every = "50ms", batch = 1 }]
chaos = { from = "200ms", kill.every = "500ms", clock_step.every = "300ms" }
)";

constexpr auto two_nodes = R"(
duration = "10s"
system.servers = ["a", "b"]
chaos = { kill.every = "1s", pause.every = "1s", partition.every = "1s", wipe = { every = "2s", node = "a" } }
)";

// Returns how often node b was started.
int starts_of_b(const sim::Options& options, Faults& faults) {
  int starts = 0;
  sim::World world(options);
  world.add_node("a", {"a"}, [](Env&) { (void)sleep_until(no_deadline); });
  world.add_node("b", {"b"}, [&](Env&) {
    ++starts;
    (void)sleep_until(no_deadline);
  });
  faults.run(world);
  faults.heal();
  world.run_for(1ms);
  return starts;
}

}  // namespace

TEST_CASE("property: a true property is checked for every seed, in this process") {
  int asked = 0;
  REQUIRE(check_property(lone_broker, {3, 5}, [&](const auto& run) {
    ++asked;
    return keeps_all_rules(run);
  }));
  CHECK(asked == 3);
}

TEST_CASE("property: a false cluster property is shrunk, and the printed scenario fails again") {
  const auto starts_for_audit_only = [](const harness::RunResult& run) {
    return run.metric("broker_starts") == 2;
  };
  const CheckResult result = check_property(lone_broker, {1, 10}, starts_for_audit_only);
  INFO(result);
  REQUIRE_FALSE(result);
  REQUIRE(result.counterexample->scenario.faults.size() == 1);
  CHECK(result.counterexample->scenario.faults[0].kind == harness::FaultKind::kill);
  CHECK(spec_of(result.counterexample->scenario).producers.size() == 1);
  const std::uint64_t seed = result.counterexample->seed;
  const std::string printed = result.text.substr(result.text.find("\n\n"));
  CHECK(check_property(printed, {seed, seed}, starts_for_audit_only, {.shrink_for = 0s})
            .counterexample.has_value());
}

TEST_CASE(
    "property: a violation caused by a fault is not shrunk to a scenario that fails only for being "
    "too small",
    "[ci]") {
  const auto busy = [](const harness::RunResult& run) {
    return run.log.vacuity.acknowledged >= 60;
  };
  const CheckResult result = check_property(lone_broker, {1, 10}, busy, {.jobs = 2});
  REQUIRE_FALSE(result);
  harness::Scenario fault_free = result.counterexample->scenario;
  fault_free.faults.clear();
  CHECK(busy(harness::run_scenario(fault_free, result.counterexample->seed)));
}

TEST_CASE("property: a custom world is shrunk, whether its predicate is false, throws or crashes") {
  const int way = GENERATE(0, 1, 2);
  const auto predicate = [&](const sim::Options& options, Faults& faults) {
    if (starts_of_b(options, faults) == 1) return true;
    if (way == 1) throw std::runtime_error("b again");
    if (way == 2) std::abort();
    return false;
  };
  const CheckResult result =
      check_property(two_nodes, {1, 10}, predicate, {.jobs = way == 2 ? 2u : 0u});
  REQUIRE_FALSE(result);
  CHECK(result.counterexample->needs == std::vector<std::string>{"kill of b at 0 s"});
  const std::vector<std::string> reasons{"is false", "b again", "signal 6"};
  CHECK_THAT(result.text, ContainsSubstring(reasons.at(static_cast<std::size_t>(way))));
}

TEST_CASE("property: the failure page mentions the predicate") {
  const auto once = [](const sim::Options& options, Faults& faults) {
    return starts_of_b(options, faults) == 1 ? "" : "b again";
  };
  const auto never = [](const harness::RunResult&) { return "too slow for us"; };
  REQUIRE_THAT(check_property(two_nodes, {1, 10}, once, {.out = "own"}).text,
               Catch::Matchers::EndsWith("# report: own/report.html\n"));
  CHECK_THAT(harness::load_text("own/report.txt").value(),
             ContainsSubstring("b again") && ContainsSubstring("was killed"));
  REQUIRE_FALSE(check_property(lone_broker, {1, 1}, never, {.shrink_for = {}, .out = "cluster"}));
  CHECK_THAT(harness::load_text("cluster/report.txt").value(),
             ContainsSubstring("too slow for us"));
}

TEST_CASE("property: a test that cannot test anything does not pass") {
  const auto refused = [](const CheckResult& result) {
    return result || result.counterexample ? "" : result.text;
  };
  const auto runs = [](const sim::Options& options, Faults& faults) {
    return starts_of_b(options, faults) > 0;
  };
  CHECK(check_property(two_nodes, {1, 3}, runs));
  CHECK_THAT(refused(check_property(two_nodes, {3, 1}, runs)), ContainsSubstring("{first, last}"));
  CHECK_THAT(refused(check_property(two_nodes, {1, 3}, [](const auto&, auto&) { return true; })),
             ContainsSubstring("faults.run"));
  CHECK_THAT(refused(check_property("system.servers = ['c']", {1, 3}, runs)),
             ContainsSubstring("no such node"));
  CHECK_THAT(refused(check_property("system.servers = ['a', 'a']", {1, 3}, runs)),
             ContainsSubstring("is taken"));
  CHECK_THAT(refused(check_property("duraton = '1s'", {1, 3}, runs)),
             ContainsSubstring("did you mean 'duration'"));
  CHECK_THAT(refused(check_property(lone_broker, {1, 3}, runs)),
             ContainsSubstring("system.servers"));
  CHECK_THAT(refused(check_property(two_nodes, {1, 3}, keeps_all_rules)),
             ContainsSubstring("system: expected a text"));
  const auto with = [&](const std::string& line) {
    return refused(check_property("system.servers = ['a']\n" + line, {1, 3}, runs));
  };
  CHECK_THAT(with("cluster.brokers = 3"), ContainsSubstring("unknown key 'cluster'"));
  CHECK_THAT(with("chaos.stop = {}"), ContainsSubstring("needs the help of the system"));
  CHECK_THAT(with("chaos.kill.node = 'active controller'"), ContainsSubstring("unknown node"));
}

TEST_CASE("property: RapidCheck samples valid scenarios, and shrinks them by our steps") {
  harness::Scenario last;
  const bool passed =
      rc::check("this one is meant to fail", [&](const harness::Scenario& scenario) {
        REQUIRE(harness::problems_of(scenario).empty());
        if (std::ranges::count(scenario.faults, harness::FaultKind::kill,
                               &harness::FaultSpec::kind) == 0)
          return true;
        last = scenario;
        return false;
      });
  REQUIRE_FALSE(passed);
  REQUIRE(last.faults.size() == 1);
  CHECK(last.faults[0].at.low == 0s);
  CHECK(spec_of(last).cluster.brokers.high == 1);
  CHECK_THAT(rc::toString(last), ContainsSubstring("kind = \"kill\""));
}

TEST_CASE("property: recorded operations are checked for linearizability") {
  using Register = linearizability::Register;
  const auto reads_back = [](bool forgets) {
    return [forgets](const sim::Options& options, Faults& faults) {
      sim::World world(options);
      auto& history = faults.history<Register>(world);
      world.add_node("a", {"a"}, [&history, forgets](Env&) {
        history.ok(history.invoke({.kind = Register::Input::Kind::write, .value = 3}), {});
        history.ok(history.invoke({.kind = Register::Input::Kind::read}),
                   {.value = forgets ? 4 : 3});
      });
      faults.run(world);
      return true;
    };
  };
  constexpr auto scenario = "duration = '1s'\nsystem.servers = ['a']";
  CHECK(check_property(scenario, {1, 2}, reads_back(false)));
  const CheckResult failed = check_property(scenario, {1, 2}, reads_back(true));
  CHECK(!failed);
  CHECK_THAT(failed.complaint, ContainsSubstring("read"));
}
