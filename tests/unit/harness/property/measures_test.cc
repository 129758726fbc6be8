// Tests that each [[property]] measure holds in a fault-free scenario, and is violated by the fault
// that it should detect.

#include "catch2.h"
#include "harness/property/check.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"

using namespace faultline;
using namespace faultline::property;

namespace {

// Returns the scenario's problem if it is invalid, and otherwise the failure of its run.
std::string verdict_on(const std::string& property, const std::string& fault = {}) {
  const harness::ReadScenario read = harness::read_scenario(harness::kafka_system(), R"(
duration = "3s"
cluster.brokers = 3
topic = [{ name = "orders" }, { name = "idle" }]
producer = [{ name = "writer", topics = ["orders"], every = "40ms", batch = 2, in_flight = 20 }]
consumer = [{ name = "reader", topics = ["orders"] }]
property = [{)" + property + "}]\n" + (fault.empty() ? "" : "fault = [{at = '1s', " + fault + "}]"),
                                                            "property");
  if (!read.problems.empty()) return to_string(read.problems.front(), "scenario");
  return keeps_all_rules(harness::run_scenario(read.scenario, 1)).complaint;
}

constexpr auto stalled_disks = "kind = 'disk_stall', node = 'all brokers', for = '800ms'";

}  // namespace

TEST_CASE("measures: each holds without a fault, and is broken by one") {
  const auto [property, fault] = GENERATE(table<std::string, std::string>({
      {"measure = 'produce_latency', at_most = '100ms'", stalled_disks},
      {"measure = 'end_to_end_latency', at_most = '300ms'",
       "kind = 'pause', node = 'reader-0', for = '5s'"},
      {"measure = 'throughput', at_least = 40", "kind = 'pause', node = 'writer-0', for = '800ms'"},
      {"measure = 'consumer_lag', at_most = 20",
       "kind = 'pause', node = 'reader-0', for = '800ms'"},
      {"measure = 'replica_lag', at_most = 10",
       "kind = 'pause', node = 'follower of orders-0', for = '2s'"},
      {"measure = 'time_without_leader', at_most = '100ms'",
       "kind = 'kill', node = 'all brokers', restart_after = '300ms'"},
  }));
  INFO(property);
  CHECK(verdict_on(property).empty());
  CHECK_THAT(verdict_on(property + ", name = 'mine'", fault),
             Catch::Matchers::StartsWith("bound-exceeded: 'mine': "));
}

TEST_CASE("measures: a share, a span and topics narrow what is promised") {
  const std::string quick = "measure = 'produce_latency', at_most = '100ms', ";
  CHECK(verdict_on(quick + "share = '50%'", stalled_disks).empty());
  CHECK_THAT(verdict_on(quick + "share = '95%'", stalled_disks),
             Catch::Matchers::ContainsSubstring("was above 100ms in "));
  CHECK(verdict_on(quick + "until = '900ms'", stalled_disks).empty());
  CHECK(verdict_on(quick + "from = '2500ms'", stalled_disks).empty());
  CHECK(verdict_on(quick + "topics = ['idle']") ==
        "vacuous: produce_latency of idle had nothing to measure");
}

TEST_CASE("measures: a bound that cannot fail, or is of the wrong kind, is refused") {
  const auto [property, problem] = GENERATE(table<std::string, std::string>({
      {"measure = 'throughput'", "has no bound"},
      {"measure = 'throughput', at_least = 1, share = 0", "checks nothing"},
      {"measure = 'throughput', at_least = '1s'", "expected a number"},
      {"measure = 'produce_latency', at_most = 5", "expected a duration"},
      {"measure = 'throughput', at_least = 2, at_most = 1", "above 'at_most'"},
      {"measure = 'throughput', at_least = 1, from = '2500ms'", "whole seconds"},
      {"measure = 'replica_lag', at_most = 1, from = '3s'", "no time is left"},
      {"measure = 'replica_lag', at_most = 1, topics = ['order']", "did you mean 'orders'"},
  }));
  CHECK_THAT(verdict_on(property), Catch::Matchers::ContainsSubstring(problem));
}
