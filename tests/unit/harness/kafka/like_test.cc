// Tests the scenarios that model Apache Kafka and its applications: profiles, racks, node lists and
// commit modes.
#include <algorithm>

#include "catch2.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

constexpr std::string_view small_cluster = R"(duration = "16s"
cluster = { brokers = 3, voters = 1, dedicated_controllers = true, config = { "min.insync.replicas" = 2 } }
topic = [{ name = "t", partitions = 2 }]
producer = [{ name = "writer", every = "50ms", in_flight = 100 }]
)";

ReadScenario small_cluster_with(const std::vector<std::string>& settings) {
  return read_scenario(kafka_system(), small_cluster, "like", settings);
}

RunResult run_with(const std::vector<std::string>& settings) {
  const ReadScenario read = small_cluster_with(settings);
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "like"));
  REQUIRE(read.problems.empty());
  RunResult result = run_scenario(read.scenario, 1);
  CHECK(result.outcome == RunResult::Outcome::valid);
  return result;
}

}  // namespace

TEST_CASE("like: Kafka waits for the session of a killed leader, and Faultline does not") {
  const std::string kill =
      R"(fault=[{ at = "1s", kind = "kill", node = "leader of t-0", restart_after = "14s" }])";
  CHECK(run_with({kill, "cluster.config.broker.session.timeout.ms=9000"}).service->write_outage <
        1s);
  const Duration outage =
      run_with({kill, GENERATE("like=kafka-3", "like=kafka-4")}).service->write_outage;
  CHECK(outage > 7s);
  CHECK(outage < 11s);
}

TEST_CASE("like: the retries of a Java producer without idempotence overtake each other") {
  const auto reordered = [](const std::string& setting) {
    return run_with(
               {R"(fault=[{ at = "1s", kind = "pause", node = "leader of t-0", for = "14s" }])",
                "like=kafka-4", "producer[0].request_timeout=2s", "producer[0].idempotent=false",
                setting})
        .service->reordered;
  };
  CHECK(reordered("producer[0].requests_in_flight=5") > 0);
  CHECK(reordered("producer[0].requests_in_flight=1") == 0);
  CHECK(reordered("producer[0].idempotent=true") == 0);
}

TEST_CASE("like: the conditions name the profile, and each timeout that is shorter than Kafka's") {
  const auto conditions = [](const std::vector<std::string>& settings) {
    return kafka_system().reporting().conditions(small_cluster_with(settings).scenario);
  };
  CHECK(conditions({"like=kafka-4"}).size() == 1);
  CHECK_THAT(conditions({"like=kafka-3"}).at(0).text,
             Catch::Matchers::ContainsSubstring("Apache Kafka 3.9"));
  CHECK(conditions({"like=kafka-4", "producer[0].request_timeout=2s"}).at(1).text ==
        "request.timeout.ms=2000");
  CHECK_THAT(conditions({}).at(1).text,
             Catch::Matchers::ContainsSubstring("broker.session.timeout.ms=1500"));
}

TEST_CASE("like: Kafka 3 has neither the new group protocol nor transactions of version 2") {
  CHECK(small_cluster_with({"like=kafka-3", R"(group=[{ name = "g", protocols = ["consumer"] }])"})
            .problems.size() == 1);
  CHECK(small_cluster_with({"like=kafka-4", R"(group=[{ name = "g", protocols = ["consumer"] }])"})
            .problems.empty());
}

TEST_CASE("faults: a rack and a list hit each of their nodes") {
  const auto starts = [](const std::string& node) {
    const std::string fault =
        R"(fault=[{ at = "1s", kind = "kill", restart_after = "1s", node = )" + node + " }]";
    return run_with({"duration=3s", "cluster.brokers=6", "cluster.racks=3", fault})
        .metric("broker_starts");
  };
  const std::uint64_t of_one = starts("'broker-1'");
  CHECK(starts("'rack-1'") == of_one + 1);
  CHECK(starts("'rack-0'") == of_one + 2);  // The controller is in this rack too.
  CHECK(starts("['broker-0', 'broker-1', 'broker-5']") == of_one + 2);
  CHECK(small_cluster_with(
            {R"(fault=[{ at = "1s", kind = "kill", node = ["broker-0", "broker-7"] }])"})
            .problems.size() == 1);
  CHECK(small_cluster_with({R"(fault=[{ at = "1s", kind = "kill", node = "rack-0" }])"})
            .problems.size() == 1);
}

TEST_CASE(
    "groups: a killed member loses records if it commits early, and otherwise gets them again") {
  const std::string mode = GENERATE("before", "background", "after", "auto");
  const bool is_early = mode == "before" || mode == "background";
  const RunResult result = run_with(
      {is_early ? "checks.forbid=[]" : "checks.forbid=['lost-by-group']",
       "group=[{ name = 'g', work = '400ms', every = '1ms', commit_every = '100ms', commit = '" +
           mode + "' }]",
       "chaos.kill={ node = 'member of g', every = '3s' }"});
  CAPTURE(mode);
  CHECK((result.log.impact.by_groups.lost > 0) == is_early);
  CHECK(result.log.impact.by_groups.records > 0);
}

TEST_CASE(
    "groups: a member that works for longer than max_poll_interval leaves, and its records come "
    "again") {
  const auto redelivered = [](const std::string& interval) {
    return run_with({"duration=6s",
                     "group=[{ name = 'g', work = '1s', max_poll_interval = '" + interval + "' }]"})
        .service->redelivered;
  };
  CHECK(redelivered("2s") == 0);
  CHECK(redelivered("500ms") > 0);
}
