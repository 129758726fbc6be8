#include "harness/run/run.h"

#include <algorithm>
#include <map>
#include <sstream>

#include "catch2.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/built_in_scenarios.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/workloads/record_number.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

Scenario read(std::string_view text, const std::vector<std::string>& settings = {}) {
  ReadScenario read = read_scenario(kafka_system(), text, "run", settings);
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "run"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

Scenario read_file(const std::string& name, const std::vector<std::string>& settings = {}) {
  const auto files = built_in_scenarios();
  const auto file = std::ranges::find_if(files, [&](const ScenarioFile& each) {
    return ("/" + std::string(each.path)).ends_with("/" + name + ".toml");
  });
  REQUIRE(file != files.end());
  return read(file->text, settings);
}

constexpr std::string_view fault_free = R"(duration = "3s"
[[topic]]
name = "t"
partitions = 2
[[producer]]
name = "writer"
count = 2
[[consumer]]
name = "reader"
)";

std::string first_finding(const RunResult& result) {
  return result.findings.empty() ? "" : to_text(result.findings.front().sentence, result.history);
}

std::uint64_t count_of(const RunResult& result, std::string_view anomaly) {
  for (const checkers::AnomalyCount& count : result.counts) {
    if (count.anomaly == anomaly) return count.count;
  }
  return 0;
}

// Returns the partition and the record count of each of a client's sends, in order.
std::vector<std::pair<std::string, std::uint32_t>> sends_of(const RunResult& result,
                                                            std::uint32_t number) {
  std::vector<std::pair<std::string, std::uint32_t>> sends;
  for (const checkers::LogOperation& operation : result.history.operations) {
    if (operation.kind != checkers::OperationKind::send) continue;
    const auto records = result.history.records_of(operation);
    if (records.front().value < record_number(number, 0) ||
        records.front().value >= record_number(number + 1, 0))
      continue;
    sends.emplace_back(result.history.partition_name(records.front().partition),
                       operation.record_count);
  }
  return sends;
}

}  // namespace

TEST_CASE("run: without faults everything is acknowledged, read, and valid") {
  const RunResult result = run_scenario(read(fault_free), 1);
  INFO(first_finding(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
  REQUIRE(result.counts.empty());
  const checkers::Vacuity& tested = result.log.vacuity;
  REQUIRE(tested.acknowledged > 100);
  REQUIRE(tested.acknowledged_read == tested.acknowledged);
  REQUIRE(tested.indefinite == 0);
  REQUIRE(tested.never_read_to_end.empty());
  REQUIRE(result.metric("broker_starts") == 2);  // The audit causes the second start.
  REQUIRE(result.metric("records_looked_up") >= tested.acknowledged);
}

TEST_CASE("run: the history has the sender and the key of every record") {
  const RunResult result = run_scenario(read(fault_free, {"producer[0].keys=3"}), 1);
  INFO(first_finding(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
  std::uint64_t keyed = 0;
  std::uint64_t numbered = 0;
  for (const checkers::LogOperation& operation : result.history.operations) {
    const checkers::RecordRange sent = result.history.sent_range(operation);
    const checkers::RecordRange polled = result.history.polled_range(operation);
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      const std::int64_t key = result.history.attributes_of(r).key;
      keyed += key >= 0 && key < 3 ? 1 : 0;
    }
    for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
      const checkers::RecordAttributes known = result.history.attributes_of(r);
      numbered += known.producer >= 0 && known.epoch >= 0 && known.sequence >= 0 ? 1 : 0;
    }
  }
  REQUIRE(keyed + 2 == result.log.vacuity.acknowledged);  // Two final records have no key.
  REQUIRE(numbered == result.log.vacuity.records_read);
}

TEST_CASE("run: a duplicate is a failure only for an idempotent producer") {
  const std::string network = "[chaos.reset]\nevery = \"100ms\"\n";
  std::uint64_t duplicates = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    REQUIRE(count_of(run_scenario(read(std::string(fault_free) + network), seed),
                     checkers::anomaly::duplicate) == 0);
    const RunResult plain = run_scenario(
        read(std::string(fault_free) + network, {"producer[0].idempotent=false"}), seed);
    REQUIRE(plain.outcome == RunResult::Outcome::valid);
    duplicates += count_of(plain, checkers::anomaly::duplicate);
  }
  REQUIRE(duplicates > 0);
}

TEST_CASE(
    "run: a producer with several sends in flight does not wait for one before the next, and all "
    "of them are checked") {
  const auto acknowledged_with = [](const std::string& in_flight) {
    const RunResult result =
        run_scenario(read(std::string(fault_free) + "[network]\nlatency = [\"20ms\", \"30ms\"]\n",
                          {"producer[0].every=1ms", "producer[0].value_bytes=200",
                           "producer[0].in_flight=" + in_flight}),
                     1);
    REQUIRE(result.outcome == RunResult::Outcome::valid);
    return result.log.vacuity.acknowledged;
  };
  REQUIRE(2 * acknowledged_with("4") > 3 * acknowledged_with("1"));
}

TEST_CASE(
    "run: the same scenario and seed give the same run, and a different seed gives a different "
    "run") {
  const Scenario scenario = read_file("random", {"duration=5s"});
  const RunResult first = run_scenario(scenario, 5);
  const RunResult second = run_scenario(scenario, 5);
  REQUIRE(first.hash == second.hash);
  REQUIRE(first.events == second.events);
  REQUIRE(first.history.records == second.history.records);
  REQUIRE(run_scenario(scenario, 6).hash != first.hash);
}

TEST_CASE("run: the explicit scenario of a run is the same run") {
  const Scenario scenario = read_file("random", {"duration=10s"});
  const RunResult sampled = run_scenario(scenario, 3);
  REQUIRE(run_scenario(sampled.sampled, 3).hash == sampled.hash);
}

TEST_CASE(
    "run: servers take rare code paths and wake fibers in random order if the scenario enables "
    "that") {
  const auto rare = [](const RunResult& result) {
    return std::any_of(result.faults.begin(), result.faults.end(),
                       [](const FaultCount& count) { return count.kind == "buggify"; });
  };
  const RunResult plain = run_scenario(read(fault_free), 1);
  REQUIRE_FALSE(rare(plain));
  const RunResult buggified = run_scenario(read(fault_free, {"buggify=true"}), 1);
  INFO(first_finding(buggified));
  REQUIRE(buggified.outcome == RunResult::Outcome::valid);
  REQUIRE(rare(buggified));
  const RunResult shuffled = run_scenario(read(fault_free, {"random_schedule=true"}), 1);
  INFO(first_finding(shuffled));
  REQUIRE(shuffled.outcome == RunResult::Outcome::valid);
  REQUIRE(shuffled.hash != plain.hash);
  REQUIRE(run_scenario(shuffled.sampled, 1).hash == shuffled.hash);
}

TEST_CASE("run: taking one client away changes nothing in what the others send") {
  const Scenario whole = read(fault_free);
  Scenario less = whole;
  spec_of(less).producers[0].count = 1;
  spec_of(less).consumers.clear();
  const auto with = sends_of(run_scenario(whole, 4), 0);
  const auto without = sends_of(run_scenario(less, 4), 0);
  const std::size_t common = std::min(with.size(), without.size());
  REQUIRE(common > 50);
  for (std::size_t i = 0; i < common; ++i) REQUIRE(with[i] == without[i]);
}

TEST_CASE(
    "run: a disk that lies about syncs loses acknowledged records, and both history and invariant "
    "checks report it") {
  const std::string text = std::string(fault_free) + R"([chaos.lying_flush]
every = "200ms"
for = "3s"
share = "1"
[[fault]]
at = "2s"
kind = "power_loss"
)";
  std::uint64_t seen_from_outside = 0;
  std::uint64_t seen_from_inside = 0;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult result = run_scenario(read(text), seed);
    // Readers keep up here, so a lost record has already been read, and its offset is then reused.
    seen_from_outside += count_of(result, checkers::anomaly::inconsistent_offsets) +
                         count_of(result, checkers::anomaly::lost_write);
    seen_from_inside += count_of(result, checkers::anomaly::acknowledged_not_durable);
  }
  REQUIRE(seen_from_outside > 0);
  REQUIRE(seen_from_inside > 0);
}

TEST_CASE(
    "run: a wiped sole broker loses acknowledged records, and both history and invariant checks "
    "report it") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult result = run_scenario(
        read(std::string(fault_free) + "[[fault]]\nat = \"2s\"\nkind = \"wipe\"\n"), seed);
    REQUIRE(result.outcome == RunResult::Outcome::safety);
    REQUIRE(count_of(result, checkers::anomaly::inconsistent_offsets) +
                count_of(result, checkers::anomaly::lost_write) >
            0);
    REQUIRE(count_of(result, checkers::anomaly::acknowledged_not_durable) > 8);
    // All findings are counted. The first few are described in full, using the scenario's names.
    std::map<std::string, int> spelled_out;
    bool in_words = false;
    for (const checkers::Finding& found : result.findings) {
      ++spelled_out[found.anomaly];
      in_words = in_words || to_text(found.sentence, result.history).find("value writer-1#") !=
                                 std::string::npos;
    }
    REQUIRE(spelled_out["acknowledged-not-durable"] == 8);
    REQUIRE(in_words);
    // The operator recreated the topics, and the workload continued.
    REQUIRE(count_of(result, checkers::anomaly::no_progress) == 0);
  }
}

TEST_CASE("run: clients rediscover a broker that keeps restarting at a new address") {
  const std::string move = "[[fault]]\nkind = \"rename_host\"\nrestart_after = \"100ms\"\nat = ";
  const RunResult result =
      run_scenario(read(std::string(fault_free) + move + "\"1s\"\n" + move + "\"2s\"\n"), 1);
  INFO(first_finding(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
  REQUIRE(result.metric("broker_starts") == 4);
  const auto moved = std::find_if(result.faults.begin(), result.faults.end(),
                                  [](const auto& f) { return f.kind == "rename_host"; });
  REQUIRE(moved != result.faults.end());
  REQUIRE(moved->count == 2);
  REQUIRE(result.log.vacuity.acknowledged > 50);
  REQUIRE(result.log.vacuity.acknowledged_read == result.log.vacuity.acknowledged);
}

TEST_CASE(
    "run: a broker exit on a healthy disk is an unexpected error, even if the scenario has disk "
    "faults") {
  // The disk takes up to 2 ms, but the broker waits only 1 ms. A file cannot state that.
  Scenario scenario = read(std::string(fault_free) + "[liveness]\nbound = \"2s\"\n" +
                           "[[fault]]\nat = \"2999ms\"\nkind = \"slow_disk\"\n");
  spec_of(scenario).cluster.config["disk.timeout.ms"] = {"1"};
  std::uint64_t unexpected_errors = 0;
  for (std::uint64_t seed = 1; seed <= 5; ++seed)
    unexpected_errors +=
        count_of(run_scenario(scenario, seed), checkers::anomaly::unexpected_error);
  REQUIRE(unexpected_errors > 0);
}

TEST_CASE("run: a broker that never comes back violates liveness, but not safety") {
  const std::string text =
      std::string(fault_free) +
      "[liveness]\nbound = \"1s\"\n[cluster.config]\n\"max.connections\" = 1\n";
  const RunResult result = run_scenario(read(text), 1);
  REQUIRE(result.outcome == RunResult::Outcome::liveness);
  REQUIRE(count_of(result, checkers::anomaly::no_progress) == 1);
}

TEST_CASE(
    "run: a partition that takes no write for longer than the scenario allows is a liveness "
    "violation") {
  const std::string text =
      std::string(fault_free) + "[[fault]]\nat = \"1s\"\nkind = \"pause\"\nfor = \"2s\"\n";
  const RunResult result = run_scenario(read(text + "[liveness]\nwrite_stall = \"1s\"\n"), 1);
  REQUIRE(result.outcome == RunResult::Outcome::liveness);
  REQUIRE(count_of(result, checkers::anomaly::write_stall) == 2);  // Both partitions stall.
  REQUIRE(run_scenario(read(text + "[liveness]\nwrite_stall = \"3s\"\n"), 1).outcome ==
          RunResult::Outcome::valid);
  REQUIRE(run_scenario(read(text), 1).outcome == RunResult::Outcome::valid);
}

TEST_CASE("run: sends that are slower than promised violate liveness, but not safety") {
  const RunResult quick =
      run_scenario(read(std::string(fault_free) + "[checks]\nproduce_p99 = \"20ms\"\n"), 1);
  REQUIRE(quick.outcome == RunResult::Outcome::valid);
  const RunResult slow =
      run_scenario(read(std::string(fault_free) + "[checks]\nproduce_p99 = \"100us\"\n"), 1);
  REQUIRE(slow.outcome == RunResult::Outcome::liveness);
  REQUIRE(count_of(slow, checkers::anomaly::slow_produce) == 1);
}

TEST_CASE("run: a run that did not do what its scenario requires is not a pass") {
  const RunResult result = run_scenario(
      read(std::string(fault_free) + "[checks.require]\nmin_faults_overlapping = 1\n"), 1);
  REQUIRE(result.outcome == RunResult::Outcome::vacuous);
  REQUIRE(to_string(result.outcome) == "tested nothing");
  REQUIRE(count_of(result, checkers::anomaly::vacuous) == 1);
}

TEST_CASE(
    "run: a run in which no client wrote or read anything proves nothing, though the cluster "
    "works") {
  const std::string cluster =
      "duration = \"2s\"\n[cluster]\nbrokers = 3\n[[topic]]\nname = \"t\"\n";
  const std::string reader = "[[consumer]]\nname = \"reader\"\n";
  for (const std::string& clients : {std::string(), reader}) {
    const RunResult result = run_scenario(read(cluster + clients), 1);
    REQUIRE(result.log.vacuity.acknowledged == 1);  // The liveness check wrote this record.
    REQUIRE(result.outcome == RunResult::Outcome::vacuous);
    REQUIRE(first_finding(result).find("no [[producer]]") != std::string::npos);
  }
  const RunResult result = run_scenario(read(cluster + "[[producer]]\nname = \"writer\"\n"), 1);
  INFO(first_finding(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
}

TEST_CASE(
    "run: a fault for the next controller waits until one is elected, and does not happen if none "
    "is") {
  const std::string cluster = std::string(fault_free) + "[cluster]\nbrokers = 3\n";
  const std::string waiting =
      "[[fault]]\nat = \"500ms\"\nkind = \"pause\"\nnode = \"next controller\"\ndelay = "
      "\"2ms\"\nfor = \"1s\"\n";
  const std::string death =
      "[[fault]]\nat = \"1s\"\nkind = \"kill\"\nnode = \"active controller\"\n";
  const auto begins = [](const RunResult& result) {
    return std::ranges::find(result.ordered, "pause", &FaultCount::kind) != result.ordered.end();
  };
  REQUIRE_FALSE(begins(run_scenario(read(cluster + waiting), 1)));
  const RunResult result = run_scenario(read(cluster + waiting + death), 1);
  INFO(first_finding(result));
  REQUIRE(begins(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
}

TEST_CASE("run: a broker's disk is replaced only if other brokers have its records") {
  const std::string cluster =
      std::string(fault_free) + "[cluster]\nbrokers = 3\ndedicated_controllers = true\n";
  const std::string wipe =
      "[[fault]]\nat = \"1s\"\nkind = \"wipe\"\nnode = \"replaceable broker\"\n";
  const auto wipes = [](const RunResult& result) {
    return std::ranges::find(result.ordered, "wipe", &FaultCount::kind) != result.ordered.end();
  };
  // Each broker has records that no other broker has.
  const RunResult spared =
      run_scenario(read(cluster + wipe, {"topic[0].replication=1", "topic[0].partitions=6"}), 1);
  REQUIRE_FALSE(wipes(spared));
  const RunResult result = run_scenario(read(cluster + wipe), 1);
  INFO(first_finding(result));
  REQUIRE(wipes(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
}

TEST_CASE(
    "run: what retention deletes is no longer expected, and a run in which it deletes nothing "
    "proves nothing") {
  const Scenario scenario = read_file("retention-slow-follower");
  const RunResult result = run_scenario(scenario, 1);
  INFO(first_finding(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
  const RunResult kept = run_scenario(
      read_file("retention-slow-follower", {"cluster.config.\"log.retention.bytes\"=-1"}), 1);
  REQUIRE(kept.outcome == RunResult::Outcome::vacuous);
}

TEST_CASE("run: a topic that is recreated under load is checked as a separate log") {
  const RunResult result = run_scenario(read_file("recreate-topic"), 1);
  INFO(first_finding(result));
  REQUIRE(result.outcome == RunResult::Outcome::valid);
  const auto of_first = [](const std::string& name) {
    return std::ranges::count(name, '-') == 1 && name.starts_with("orders-0");
  };
  REQUIRE(std::ranges::count_if(result.history.partitions, of_first) > 3);
}

TEST_CASE("run: an enabled known bug is found, and nothing is found without it") {
  Scenario scenario = read_file("duplicate-acknowledged-early");
  std::uint64_t found = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const RunResult result = run_scenario(scenario, seed);
    REQUIRE(result.sampled.bugs == scenario.bugs);
    found += count_of(result, checkers::anomaly::acknowledged_not_durable);
  }
  REQUIRE(found > 0);
  scenario.bugs.clear();
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const RunResult result = run_scenario(scenario, seed);
    INFO(first_finding(result));
    REQUIRE(result.outcome == RunResult::Outcome::valid);
  }
}

TEST_CASE("run: every scenario in the repository has its expected outcome", "[ci]") {
  for (const char* name :
       {"power-loss", "fsync-trap", "torn-write", "disk-full", "bit-rot", "misdirected-write",
        "slow-disk", "clock-step", "flaky-network", "half-open", "kill-loop", "random"}) {
    for (std::uint64_t seed = 1; seed <= 2; ++seed) {
      const RunResult result = run_scenario(read_file(name), seed);
      INFO(name << ", seed " << seed << ": " << first_finding(result));
      REQUIRE(result.outcome == RunResult::Outcome::valid);
    }
  }
}

TEST_CASE("run: without syncs, lost writes and gaps in the producers' numbers are found") {
  std::uint64_t lost = 0;
  std::uint64_t gaps = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const RunResult result = run_scenario(read_file("page-cache"), seed);
    lost += count_of(result, checkers::anomaly::lost_write);
    gaps += count_of(result, checkers::anomaly::sequence_gap);
  }
  REQUIRE(lost > 0);
  REQUIRE(gaps > 0);
}

TEST_CASE("run: an observer sees server events and faults, and does not affect the run") {
  const Scenario scenario =
      read(std::string(fault_free) +
           "[cluster]\nbrokers = 3\n[[fault]]\nat = \"1s\"\nkind = \"kill\"\n" +
           "node = \"leader of t-0\"\n");
  std::vector<checkers::RunEvent> events;
  const RunResult followed = run_scenario(
      scenario, 1, {.on_event = [&](const RunEvent& event) { events.push_back(event); }});
  REQUIRE(followed.hash == run_scenario(scenario, 1).hash);
  const auto told = [&](std::string_view who, std::string_view what) {
    return std::any_of(events.begin(), events.end(), [&](const checkers::RunEvent& event) {
      return event.node.starts_with(who) && event.text.starts_with(what);
    });
  };
  REQUIRE(told("broker-2", "starts (incarnation 1)"));
  REQUIRE(told("broker-", "kill"));
  REQUIRE(told("broker-", "control.active"));
  REQUIRE(told("metadata", "broker-"));
  REQUIRE(told("", "the workload begins"));
  REQUIRE_FALSE(told("writer", ""));
  REQUIRE_FALSE(told("", "client."));
  REQUIRE(std::is_sorted(events.begin(), events.end(),
                         [](const auto& a, const auto& b) { return a.at < b.at; }));
}

TEST_CASE(
    "run: all times of a result count from the start of the workload, as those of its faults do") {
  const RunResult result =
      run_scenario(read(std::string(fault_free) + "[[fault]]\nat = \"1s\"\nkind = \"kill\"\n"), 1);
  REQUIRE(result.set_up_time > Duration::zero());
  REQUIRE(result.history.operations.front().invoked < Time(100ms));
  const auto kill =
      std::ranges::find(result.history.faults, "kill", &checkers::FaultInterval::name);
  REQUIRE(kill != result.history.faults.end());
  REQUIRE(kill->begin == Time(1s));
}

TEST_CASE(
    "run: the history uses the scenario's names for clients and servers, even after restarts") {
  const RunResult result =
      run_scenario(read(std::string(fault_free) +
                        "[[fault]]\nat = \"1s\"\nkind = \"kill\"\nnode = \"reader-0\"\n"),
                   1);
  const checkers::Names& names = result.history.names;
  std::map<std::string, int> starts;
  for (const auto& [process, name] : names.processes) ++starts[name];
  REQUIRE(starts == std::map<std::string, int>{{"writer-0", 1},
                                               {"writer-1", 1},
                                               {"reader-0", 2},
                                               {"final-reader", 1},
                                               {"end-reader", 2}});
  REQUIRE(names.value(record_number(1, 17)) == "writer-1#17");
  REQUIRE(names.nodes.size() == 1);
  for (const checkers::LogOperation& operation : result.history.operations) {
    if (operation.kind == checkers::OperationKind::send)
      REQUIRE(names.sender(result.history.records_of(operation).front().value) ==
              names.process(operation.process));
  }
}

TEST_CASE("run: a producer that expires because its partition is full is not missed", "[ci]") {
  const Scenario scenario = read(R"(duration = "340s"
    topic = [{ name = "t" }]
    producer = [{ name = "idle", sends = 1 }, { name = "busy", every = "10s" }]
    cluster.config = { "max.producers.per.partition" = 2, "log.retention.check.interval.ms" = 9000 })");
  CHECK(run_scenario(scenario, 1).outcome == RunResult::Outcome::valid);
}

TEST_CASE("run: records are not lost just because the final read never began") {
  Scenario scenario = read(R"(duration = "3s"
    topic = [{ name = "a" }, { name = "b" }]
    producer = [{ name = "w", topics = ["a"] }]
    pipeline = [{ name = "p", topics = ["a"], to = "b", transaction_timeout = "2s" }]
    liveness.bound = "3s")");
  // The pipeline never gets a producer id. A file cannot state that.
  spec_of(scenario).cluster.config["transaction.max.timeout.ms"] = {"1000"};
  const RunResult result = run_scenario(scenario, 1);
  CHECK(count_of(result, checkers::anomaly::no_progress) == 1);
  CHECK(count_of(result, checkers::anomaly::lost_write) == 0);
}

TEST_CASE("run: very short timeouts of sessions and producers break no rule") {
  const Scenario scenario = read(GENERATE(R"(duration = "3s"
    topic = [{ name = "a" }]
    producer = [{ name = "w" }]
    fault = [{ at = "500ms", kind = "pause", node = "broker-2", for = "2s" }]
    [cluster]
    brokers = 3
    voters = 1
    config = { "broker.session.timeout.ms" = 30, "broker.heartbeat.interval.ms" = 10 })",
                                          R"(duration = "5s"
    topic = [{ name = "a", partitions = 2 }]
    producer = [{ name = "w", count = 2, every = ["20ms", "300ms"] }]
    [cluster]
    brokers = 2
    config = { "log.retention.check.interval.ms" = 100, "producer.id.expiration.ms" = 200 })"));
  for (const std::uint64_t seed : {1u, 2u, 3u})
    CHECK(run_scenario(scenario, seed).outcome == RunResult::Outcome::valid);
}
