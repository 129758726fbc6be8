// The scenarios that the plans of `app` make for generated baselines can be read back.
#include <set>

#include "app/model/applications.h"
#include "app/model/cluster.h"
#include "app/model/server_kind.h"
#include "app/plan/explorer.h"
#include "app/plan/retarget.h"
#include "app/search/sequels.h"
#include "app/servers/kafka/request_probes.h"
#include "app/system.h"
#include "catch2.h"
#include "harness/hunt/profiles.h"
#include "harness/hunt/strategies.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "tier.h"
#include "written_scenarios.h"

namespace faultline::harness {
namespace {

constexpr const char* with_brokers = R"(
  cluster.brokers = 3
  topic = [{ name = "in", partitions = 3 }, { name = "mid" }, { name = "out" }]
)";

/// The tests that `app` can have. The first one has each server, and text that needs escapes.
std::vector<std::string> kinds_of_test() {
  const std::string kafka = with_brokers;
  return {kafka + R"(program = [
            { command = ["a", "\"\\\n\t\u007f\u00e4"], reads = ["in"], writes = ["out"] },
            { use = "postgres" }, { use = "redis" }, { use = "mongodb" }, { use = "s3" },
            { use = "http://pay:80" }])",
          kafka + R"(program = [{ command = ["a"], reads = ["in"], writes = ["mid"] },
            { name = "next", command = ["b"], reads = ["mid"], writes = ["out"] }])",
          kafka + R"(program = [{ command = ["a"], writes = ["out"], confirms = "sent" }])",
          kafka + R"(program = [
            { command = ["a"], reads = ["in"], writes = ["out"], real_time = true }])",
          kafka + R"(program = [
            { command = ["a"], reads = ["http://localhost:80/"], writes = ["out"] }])",
          R"(cluster.brokers = 0
            program = [{ command = ["a"], reads = ["rabbitmq:in"], writes = ["redis:out"] },
            { use = "rabbitmq" }, { use = "redis" }])"};
}

std::vector<const RequestKind*> requests_to(const ServerKind& server) {
  using namespace request_kinds;
  if (server.requests.empty()) return {&delivery, &ack, &publish, &subscribe};
  return server.requests;
}

/// Returns the baseline of a program that sends each request that it can, at random times.
Baseline baseline_of(const Program& program, const Scenario& scenario, RandomStream& random) {
  AppTrace trace(Identity::of(program).value());
  trace.client.timeouts.rebalance = 300s;
  trace.first_part_ended = Time(20s);
  for (const IoChannel& input : program.reads)
    trace.input.push_back(
        {{input.item + "-0"}, R"({"id": "id0001", "euros": 5})", {}, {}, input.item});

  const auto add_request = [&](const RequestKind* kind, const std::string& server,
                               const ServerKind* its_kind = nullptr) {
    Time at{};
    for (const char* path : {"batch", "timer"}) {
      const Time previous = at;
      at += random.between(Duration(1ms), Duration(5s));
      for (const Probe* probe : {&kind->before, &kind->after})
        trace.add_moment(*probe, server, {at, previous, 0, {path}});
    }
    trace.rows[server + ": " + std::string(kind->after.name)] = {
        .kind = kind, .server = server, .before = {at}, .after = {at}};
    if (!server.empty())
      trace.calls.push_back(
          {.server = server, .kind = kind, .inputs = {0}, .server_kind = its_kind});
  };
  if (cluster().has_brokers(scenario)) {
    for (const RequestKind* kind : cluster().request_kinds()) add_request(kind, "");
    trace.commits.push_back({Time(1s), 0, 1, probes_of(protocol::ApiKey::offset_commit)});
  }
  for (const Program& server : programs_of(scenario)) {
    if (server.role() != Role::server) continue;
    for (const RequestKind* kind : requests_to(kind_of(server)))
      add_request(kind, server.nodes().front(), &kind_of(server));
  }

  Expectation expectation{
      .program = program, .has_input = has_input(scenario, program), .identity = trace.identity};
  return {std::move(trace), std::move(expectation)};
}

/// Returns the planned runs, their sequels, and some of the runs that the explorer derives.
std::vector<PlannedRun> runs_of(const FaultPlan& plan, RandomStream& random) {
  const FaultSetting& setting = plan.settings.front();
  const std::vector<Behaviour> usual = behaviours_in(setting.baseline, setting.program.name);
  Explorer explorer(plan);
  std::vector<PlannedRun> runs;
  for (const PlannedRun& run : plan.runs) {
    Behaviour news = one_of(usual, random);
    news.name += std::to_string(runs.size());
    explorer.learn(run, {{&news, 1}, {&news, 1}});

    AppRunResult result;
    result.longest_hold = Duration(1h).count();
    result.premature_commits = {news};
    result.last_restores[setting.program.name] = Duration(9s).count();
    for (std::size_t index = 0; index < run.faults.size(); ++index)
      result.injected[std::to_string(index)] = run.faults[index].at.low.count();
    std::ranges::move(with_sequels(run, {&result, 1}, plan), std::back_inserter(runs));
  }
  for (int turn = 0; turn < 40; ++turn) runs.push_back(explorer.next());
  return runs;
}

/// Checks what a failure of this run would leave in its report, and what a replay derives from it.
void check_failure(const Scenario& sampled, std::span<const Baseline> baselines,
                   RandomStream& random) {
  std::map<std::string, std::int64_t> injected;
  for (const FaultSpec& fault : sampled.faults)
    injected[fault.id] = (fault.at.low + (fault.delay ? fault.delay->low : Duration{})).count();
  const Scenario saved = as_saved_failure(sampled, injected);
  check_written(saved);
  check_shrunk(saved, random);

  const std::vector<Scenario> moved = retarget(saved, baselines);
  if (!moved.empty()) check_written(one_of(moved, random));
}

FaultPlan plan_of(const Scenario& fault_free, const std::vector<Baseline>& baselines) {
  std::vector<FaultSetting> settings;
  for (const auto& [trace, expectation] : baselines)
    settings.push_back({fault_free, expectation.program, trace, expectation, true});
  std::vector<FaultCategory> categories;
  for (const CategoryInfo& kind : fault_categories()) {
    if (!kind.is_combination()) categories.push_back(kind.category);
  }
  const bool has_irregular = takes_irregular_input(fault_free) && !settings[0].program.real_time;
  return plan_faults(settings, has_irregular ? &baselines.front() : nullptr, categories);
}

}  // namespace

TEST_CASE("written scenarios: each run of app is accepted, also as a saved or a shrunk failure") {
  RandomStream random(1);
  std::set<FaultCategory> categories;
  std::set<FaultKind> kinds;
  for (const std::string& text : kinds_of_test()) {
    Scenario fault_free = accepted(application_system(), text);
    Program& first = programs_of(fault_free).front();
    if (!first.real_time) first.count = random.between(1, 3);
    std::vector<Baseline> baselines;
    for (const Program* application : applications_of(fault_free))
      baselines.push_back(baseline_of(*application, fault_free, random));

    const FaultPlan plan = plan_of(fault_free, baselines);
    check_written(plan.random);
    // The first run with each sequence of fault kinds is checked, and a share of the others.
    std::set<std::pair<std::optional<FaultCategory>, std::vector<FaultKind>>> shapes;
    for (const PlannedRun& run : runs_of(plan, random)) {
      std::vector<FaultKind> shape;
      for (const FaultSpec& fault : run.faults) shape.push_back(fault.kind);
      const bool is_new = shapes.emplace(run.category, shape).second;
      if (!is_new && !random.chance({for_this_tier(fewer_if_quick(25u)), 125})) continue;

      const Scenario sampled = sample(plan.scenario(run), run.seed).scenario;
      check_written(sampled);
      if (is_new && random.chance({for_this_tier(fewer_if_quick(25u)), 25}))
        check_failure(sampled, baselines, random);
      if (run.category) categories.insert(*run.category);
      kinds.insert(shape.begin(), shape.end());
    }
  }

  CHECK(categories.size() == fault_categories().size());
  for (const FaultInfo& info : fault_infos()) {
    INFO(info.name);
    if (is_of_program(info.kind)) CHECK(kinds.contains(info.kind));
  }
}

TEST_CASE("written scenarios: what the hunt makes of a profile with programs is accepted") {
  RandomStream random(1);
  CHECK(built_in_profiles(kafka_system()).size() < built_in_profiles(application_system()).size());
  for (const Scenario& profile : built_in_profiles(application_system())) {
    if (has_programs(profile)) check_hunted(profile, random);
  }
  const std::vector<Scenario> of_libraries = library_profiles(application_system());
  CHECK_FALSE(of_libraries.empty());
  for (const Scenario& profile : of_libraries) check_hunted(profile, random);
}

TEST_CASE("written scenarios: the hunt varies a cluster's workload as it does without app") {
  const auto sampled_by = [](const System& system, std::uint64_t seed) {
    const ReadScenario read = read_scenario(system, R"(swarm = ["code"]
      topic = [{ name = "orders" }]
      producer = [{ name = "writer", every = "800ms" }])",
                                            "run");
    REQUIRE(read.problems.empty());
    return write_scenario(sample_swarm(read.scenario, seed).scenario);
  };
  for (std::uint64_t seed = 1; seed <= 10; ++seed)
    CHECK(sampled_by(application_system(), seed) == sampled_by(kafka_system(), seed));
}

}  // namespace faultline::harness
