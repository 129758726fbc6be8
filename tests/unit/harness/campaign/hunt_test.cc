#include "harness/hunt/hunt.h"
#include "harness/scenario/rule_names.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "catch2.h"
#include "harness/hunt/corpus.h"
#include "harness/hunt/profiles.h"
#include "harness/hunt/runner.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"
#include "scenarios.h"

namespace faultline::harness {
namespace {

harness::Scenario small_profile(const std::string& more = {}) {
  return harness::scenario_from(R"(
    duration = "1s"
    cluster = { brokers = 2, voters = 1, dedicated_controllers = true }
    topic = [{ name = "orders" }]
    producer = [{ name = "writer", every = ["50ms", "100ms"] }]
  )" + more);
}

std::string saved_json(const Tally& tally) { return tally_json(tally, conclusion_of(tally, "")); }

Cause cause_with(std::vector<std::string> symptoms) {
  Cause cause;
  cause.failures[symptoms.front()] = 1;
  cause.symptoms = std::move(symptoms);
  return cause;
}

TEST_CASE("hunt: every strategy makes scenarios that are valid files, in every profile") {
  RandomStream random(1);
  const std::vector<std::string> probes{"isr_grows"};
  for (const harness::Scenario& profile : built_in_profiles(kafka_system())) {
    for (const auto sample : {sample_random, sample_swarm}) {
      Attempt attempt = sample(profile, random.next());
      for (int i = 0; i < 5; ++i)
        attempt = mutate(profile, attempt, profile.duration * i / 4, probes, random);
      CHECK(harness::scenario_from(harness::write_scenario(attempt.scenario), kafka_system()) ==
            harness::without_idle_rule_names(attempt.scenario));
    }
  }
}

TEST_CASE(
    "hunt: a scenario without faults gets the usual ones that suit it, and none that destroys "
    "data") {
  for (const char* more : {"", "group = [{ name = 'readers' }]\nliveness.write_stall = '1s'"}) {
    const harness::Scenario fault_free = small_profile(more);
    REQUIRE_FALSE(has_faults(fault_free));
    harness::Scenario profile = fault_free;
    kafka_system().hunting().add_usual_faults(profile);
    CHECK(harness::scenario_from(harness::write_scenario(profile)) == profile);
    CHECK_FALSE(profile.system->hunting().promises_timing(profile));
    CHECK(profile.chaos.families.contains("kill_coordinator") ==
          !spec_of(fault_free).groups.empty());
    const std::vector<harness::FaultSpec> faults = sample_random(profile, 1).scenario.faults;
    CHECK_FALSE(faults.empty());
    CHECK(std::ranges::none_of(faults, harness::destroys_data, &harness::FaultSpec::kind));
  }
}

TEST_CASE(
    "hunt: mutations keep an explicit fault single and in its range, and keep each family's time "
    "span and node") {
  const harness::Scenario profile = small_profile(R"(
    fault = [{ at = ["100ms", "200ms"], kind = "power_loss" }]
    chaos = { from = "300ms", until = "700ms", kill = { every = "200ms", node = "broker-1" } })");
  RandomStream random(1);
  Attempt attempt = sample_swarm(profile, 1);
  std::set<Duration> times;
  for (int i = 0; i < 50; ++i) {
    attempt = mutate(profile, attempt, 20ms * i, {}, random);
    REQUIRE(std::ranges::count(attempt.scenario.faults, harness::FaultKind::power_loss,
                               &harness::FaultSpec::kind) == 1);
    for (const harness::FaultSpec& fault : attempt.scenario.faults) {
      const Duration at = fault.at.low;
      times.insert(at);
      REQUIRE((fault.kind == harness::FaultKind::kill
                   ? at >= 300ms && at < 700ms && fault.node == "broker-1"
                   : at >= 100ms && at <= 200ms));
    }
  }
  CHECK(times.size() > 20);
}

TEST_CASE("hunt: rates, actions and settings vary around those of a profile that swarms") {
  for (const std::string swarm : {"", "swarm = ['code']"}) {
    const harness::Scenario profile = small_profile(swarm + R"(
      admin = [{ name = "churn", every = "800ms" }]
      knobs = { "log.segment.bytes" = [2048, 99999] })");
    RandomStream random(1);
    Attempt attempt = sample_swarm(profile, 1);
    std::set<Duration> pauses;
    std::set<std::size_t> actions;
    std::set<std::string> sizes;
    for (int i = 0; i < 300; ++i) {
      attempt = mutate(profile, attempt, 0s, {}, random);
      const KafkaSpec& spec = spec_of(attempt.scenario);
      pauses.insert(spec.admins.front().every.low);
      actions.insert(spec.admins.front().actions.size());
      sizes.insert(spec.cluster.config.at("log.segment.bytes").text);
    }
    CHECK(pauses == (swarm.empty() ? std::set<Duration>{800ms}
                                   : std::set<Duration>{100ms, 200ms, 400ms, 800ms, 1600ms}));
    CHECK(actions.contains(1) == !swarm.empty());
    CHECK(sizes.contains("2048") == !swarm.empty());
  }
}

TEST_CASE("hunt: the corpus keeps what is new, and prefers what is rare") {
  Corpus corpus({}, small_profile());
  for (std::uint64_t seed = 1; seed < 200; ++seed)
    REQUIRE(corpus.offer({{}, seed}, {{1, 1s}}).has_value());
  REQUIRE(corpus.offer({{}, 200}, {{1, 1s}, {2, 2s}}).has_value());
  CHECK(corpus.size() == 2);
  RandomStream random(1);
  int rare = 0;
  for (int i = 0; i < 100; ++i) rare += corpus.pick(random).at == 2s ? 1 : 0;
  CHECK(rare > 80);
}

TEST_CASE("hunt: failures are grouped by their first symptom, not by a common consequence") {
  Tally tally;
  CHECK(tally.add(cause_with({"replicas-differ", "lost-write"})));
  CHECK_FALSE(tally.add(cause_with({"lost-write"})));
  CHECK(tally.add(cause_with({"two-votes-in-term", "lost-write"})));
  CHECK(tally_from_json(saved_json(tally))->causes.front().failures.size() == 2);
  tally.causes.front().folder = "../elsewhere";
  CHECK_FALSE(tally_from_json(saved_json(tally)).has_value());
}

TEST_CASE("hunt: a tally of an older program lacks some counts, and can be read") {
  std::string text = saved_json({});
  for (const char* key : {"earlier_hunts", "excused"}) text.insert(text.find(key), "no_");
  CHECK(tally_from_json(text).has_value());
}

TEST_CASE(
    "hunt: two causes become one when a later failure of the first shows the symptom of the "
    "second") {
  Tally tally;
  CHECK(tally.add(cause_with({"member-lacks-committed"})));
  CHECK(tally.add(cause_with({"lost-write"})));
  CHECK_FALSE(tally.add(cause_with({"member-lacks-committed", "lost-write"})));
  REQUIRE(tally.causes.size() == 1);
  CHECK(tally.causes.front().failures ==
        std::map<std::string, std::uint64_t>{{"lost-write", 1}, {"member-lacks-committed", 2}});
}

TEST_CASE(
    "hunt: the same options give the same hunt, and a different shard gives a different hunt") {
  Options options;
  options.profiles = {small_profile("chaos.kill.every = '500ms'")};
  options.runs_max = 6;
  options.jobs = 2;
  const double simulated = hunt(options)->simulated_seconds;
  CHECK(hunt(options)->simulated_seconds == simulated);
  options.shard = {2, 2};
  CHECK(hunt(options)->simulated_seconds != simulated);
}

TEST_CASE("hunt: a forked branch has the same coverage as its scenario run from the start") {
  Attempt attempt = sample_random(small_profile("chaos.kill.every = '300ms'"), 1);
  const Runner runner{.stop = [] { return false; }};
  const std::vector<harness::Branch> branches{{.at = 200ms, .seed = 1}, {.at = 200ms, .seed = 2}};
  const HuntOutcomes forked = *runner.fork(attempt, branches);
  CHECK(forked[0].value().states != forked[1].value().states);
  attempt.scenario.branches = {branches[1]};
  CHECK(runner.run({&attempt, 1})->front().value().states == forked[1].value().states);
}

TEST_CASE("probes: a fault waits for its probe, and hits its actor or its subject once") {
  std::vector<std::string> affected;
  harness::RunOptions options;
  options.on_injection = [&](const harness::FaultSpec&, const std::string& node) {
    affected.push_back(node);
  };
  harness::run_scenario(small_profile(R"(fault = [
    { at = "0s", kind = "pause", when = "broker_registers", node = "actor", delay = "1ms" },
    { at = "0s", kind = "kill", when = "broker_registers", node = "subject" },
    { at = "0s", kind = "kill", when = "voters_change" },
    { at = "200ms", kind = "kill", node = "broker-1", restart_after = "10ms" }])"),
                        1, options);
  CHECK(affected == std::vector<std::string>{"broker-1", "broker-1", "controller-1000"});
}

TEST_CASE("core: a partition that is exempt from progress with a majority reports the reason") {
  harness::Scenario scenario = small_profile("liveness.core = 'majority'");
  spec_of(scenario).cluster.brokers = {3, 3};
  spec_of(scenario).cluster.config["min.insync.replicas"] = {"3"};
  const std::vector<Exemption> exemptions = harness::run_scenario(scenario, 1).exemptions;
  REQUIRE(exemptions.size() == 1);
  CHECK(exemptions[0].subject == "orders-0");
  CHECK(exemptions[0].reason ==
        "the majority has 2 of its replicas, and min.insync.replicas asks for 3");
}

}  // namespace
}  // namespace faultline::harness
