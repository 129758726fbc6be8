#include "harness/shrink/search.h"

#include <algorithm>
#include <set>
#include <string>

#include "base/random.h"
#include "catch2.h"
#include "harness/shrink/parts.h"
#include "harness/shrink/shrink.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"
#include "scenarios.h"
#include "tier.h"

using namespace faultline;
using namespace faultline::harness;
using harness::FaultKind;
using harness::Scenario;

namespace {

using Ids = std::set<std::string>;

Ids ids_of(const Scenario& scenario) {
  Ids ids;
  for (const harness::FaultSpec& fault : scenario.faults) ids.insert(fault.id);
  return ids;
}

bool has_all(const Scenario& scenario, const Ids& wanted) {
  const Ids there = ids_of(scenario);
  return std::ranges::includes(there, wanted);
}

// Returns a scenario that is larger in every respect than its failure needs. It has `faults`
// faults, named "0", "1" and so on.
Scenario busy(int faults) {
  Scenario scenario = harness::scenario_from(R"(
duration = "30s"
buggify = true
[cluster]
brokers = 3
[cluster.config]
"min.insync.replicas" = 2
"log.segment.bytes" = 4096
[[topic]]
name = "orders"
partitions = 2
[[producer]]
name = "writer"
count = 2
keys = 5
[[consumer]]
name = "reader"
)");
  for (int i = 0; i < faults; ++i) {
    harness::FaultSpec fault;
    fault.kind = i % 2 == 0 ? FaultKind::kill : FaultKind::pause;
    fault.at.low = fault.at.high = Duration(i * 1'234'567'891LL);
    fault.node = "broker-" + std::to_string(i % 3);
    fault.id = std::to_string(i);
    (i % 2 == 0 ? fault.restart_after : fault.lasts) = harness::Range<Duration>{300ms, 300ms};
    scenario.faults.push_back(std::move(fault));
  }
  return scenario;
}

template <class Fails>
FirstFailing first_of(Fails fails) {
  return [fails](std::span<const Candidate> candidates) -> std::optional<std::size_t> {
    for (std::size_t i = 0; i < candidates.size(); ++i) {
      REQUIRE(harness::problems_of(*candidates[i].scenario).empty());
      if (fails(*candidates[i].scenario, candidates[i].seed)) return i;
    }
    return std::nullopt;
  };
}

// Returns whether no single part can be removed.
template <class Fails>
bool is_minimal(const Smallest& smallest, Fails fails) {
  for (const Division& division : divisions_of(kafka_system())) {
    for (std::size_t i = 0; i < division.count(smallest.scenario); ++i) {
      std::vector<bool> out(division.count(smallest.scenario));
      out[i] = true;
      const Scenario smaller = division.without(smallest.scenario, out);
      const bool counts = smaller != smallest.scenario && harness::problems_of(smaller).empty();
      if (counts && fails(smaller, smallest.seed)) return false;
    }
  }
  return true;
}

Ids some_of(int faults, RandomStream& random) {
  Ids ids;
  for (int i = 0; i < faults; ++i) {
    if (random.chance({1, 4})) ids.insert(std::to_string(i));
  }
  return ids;
}

// Returns a scenario with faults of up to five kinds, two of which have several families.
Scenario storm_with(int faults, RandomStream& random) {
  constexpr FaultKind kinds[] = {FaultKind::hold_response, FaultKind::hold_request,
                                 FaultKind::pause, FaultKind::clog, FaultKind::partition};
  constexpr const char* requests[] = {"Produce", "Fetch", "Metadata", "Heartbeat", "JoinGroup"};
  const std::uint64_t kind_count = 1 + random.below(std::size(kinds));
  Scenario scenario = busy(faults);
  scenario.duration = 200s;
  for (FaultSpec& fault : scenario.faults) {
    fault.kind = kinds[random.below(kind_count)];
    fault.restart_after.reset();
    fault.lasts = Range<Duration>{1s, 1s};
    if (holds_message(fault.kind)) fault.request = requests[random.below(std::size(requests))];
  }
  REQUIRE(problems_of(scenario).empty());
  return scenario;
}

// Shrinks as `app` does on a machine so slow that its time is over at once.
template <class Fails>
Shrunk shrunk_without_time(const Scenario& storm, const Ids& unfired, Fails fails) {
  ShrinkOptions options;
  options.is_out_of_time = [] { return true; };
  options.run = [&](const Scenario& scenario, std::uint64_t seed) {
    RunOutcome outcome;
    Ids fired;
    for (std::size_t index = 0; index < scenario.faults.size(); ++index) {
      // The shrinker removes the ids.
      const std::string& id =
          std::ranges::find(storm.faults, scenario.faults[index].at, &FaultSpec::at)->id;
      if (unfired.contains(id)) outcome.unfired.push_back(index);
      if (!unfired.contains(id)) fired.insert(id);
    }
    if (seed == 1 && fails(fired)) outcome.failed = {"lost-write"};
    return outcome;
  };
  return shrink(storm, 1, options).value();
}

}  // namespace

TEST_CASE("shrink: a storm shrinks to its four necessary faults, or fewer, within 100 runs") {
  for (std::uint64_t example = 0; example < fewer_if_quick(10U); ++example) {
    INFO("example " << example);
    RandomStream random = RandomSource(example).stream("storm");
    const Scenario storm = storm_with(example == 0 ? 150 : 70, random);
    Ids needed;
    while (needed.size() < 4 - example / 4)
      needed.insert(std::to_string(random.below(storm.faults.size())));
    Ids unfired = example % 2 == 0 ? Ids() : some_of(70, random);
    for (const std::string& id : needed) unfired.erase(id);

    const Shrunk shrunk = shrunk_without_time(
        storm, unfired, [&](const Ids& fired) { return std::ranges::includes(fired, needed); });
    CHECK(shrunk.scenario.faults.size() == needed.size());
    CHECK(shrunk.runs <= 20 * needed.size());
  }
}

TEST_CASE("shrink: the faults that never fired are removed in one run") {
  RandomStream random = RandomSource(1).stream("storm");
  const Scenario storm = storm_with(70, random);
  Ids unfired = ids_of(storm);
  unfired.erase("33");
  const Shrunk shrunk =
      shrunk_without_time(storm, unfired, [](const Ids& fired) { return !fired.empty(); });
  CHECK(shrunk.scenario.faults.size() == 1);
  CHECK(shrunk.runs == 3);  // The others are the original run, with and without its ids.
}

TEST_CASE("shrink: a failure that needs many faults takes at most 100 runs beyond its time") {
  RandomStream random = RandomSource(1).stream("storm");
  const Scenario storm = storm_with(70, random);
  for (const std::size_t needed : {12U, 70U}) {
    const Shrunk shrunk =
        shrunk_without_time(storm, {}, [&](const Ids& fired) { return fired.size() >= needed; });
    CHECK(shrunk.scenario.faults.size() == needed);
    CHECK(shrunk.runs <= 100);
  }
}

TEST_CASE("shrink: a run reports the faults that it has not injected") {
  Scenario scenario = busy(2);
  scenario.duration = 2s;
  scenario.faults[1].kind = FaultKind::hold_request;
  scenario.faults[1].request = "DeleteTopics";
  CHECK(outcome_of_run(scenario, 1).unfired == std::vector<std::size_t>{1});
}

TEST_CASE("shrink: the result still fails, and no part of it can be removed") {
  for (std::uint64_t example = 1; example <= fewer_if_quick(25U); ++example) {
    INFO("example " << example);
    RandomStream random = RandomSource(example).stream("example");
    const int faults = static_cast<int>(random.between(1, 12));
    const Ids one = some_of(faults, random);
    const Ids other = some_of(faults, random);
    const bool needs_setting = random.chance({1, 2});
    // Either of two causes is enough. The order of the attempts decides which one remains.
    const auto fails = [&](const Scenario& scenario, std::uint64_t) {
      return (has_all(scenario, one) || has_all(scenario, other)) &&
             (!needs_setting || spec_of(scenario).cluster.config.contains("min.insync.replicas"));
    };
    const Smallest smallest = find_smallest(busy(faults), 1, first_of(fails), {});
    CHECK(smallest.minimal);
    CHECK(fails(smallest.scenario, smallest.seed));
    CHECK(is_minimal(smallest, fails));
    const Ids left = ids_of(smallest.scenario);
    CHECK((left == one || left == other));
    const harness::ReadScenario read = harness::read_scenario(
        harness::kafka_system(), harness::write_scenario(smallest.scenario), "");
    CHECK(read.problems.empty());
    CHECK(read.scenario == smallest.scenario);
  }
}

TEST_CASE("shrink: an unconditional failure shrinks to a single broker") {
  const Smallest smallest =
      find_smallest(busy(8), 1, first_of([](const auto&, auto) { return true; }), {});
  Scenario nothing(harness::kafka_system());
  nothing.name = "run";
  nothing.duration = 1ms;
  CHECK(smallest.scenario == nothing);
}

TEST_CASE(
    "shrink: a smaller scenario that passes with the seed of the larger one gets other seeds") {
  const auto fails = [](const Scenario& scenario, std::uint64_t seed) {
    return seed == 7 ? scenario == busy(12) : has_all(scenario, {"1", "4", "9"});
  };
  const Smallest smallest = find_smallest(busy(12), 7, first_of(fails), {});
  CHECK(ids_of(smallest.scenario) == Ids{"1", "4", "9"});
  CHECK(smallest.seed != 7);
  SearchOptions one_try;
  one_try.max_tries = 1;
  CHECK(find_smallest(busy(12), 7, first_of(fails), one_try).scenario == busy(12));
}

TEST_CASE("shrink: a rare failure gets more seeds than a failure that always occurs") {
  const Ids causes{"1", "4", "9"};
  // One seed in eight fails, and each removal changes which seeds those are.
  const auto fails = [&](const Scenario& scenario, std::uint64_t seed) {
    return (seed == 7 && scenario == busy(12)) ||
           (has_all(scenario, causes) &&
            hash_text(harness::write_scenario(scenario), seed) % 8 == 0);
  };
  const Smallest rare = find_smallest(busy(12), 7, first_of(fails), {});
  CHECK(fails(rare.scenario, rare.seed));
  CHECK(rare.scenario.faults.size() < 6);
  const auto always = [&](const Scenario& scenario, std::uint64_t) {
    return has_all(scenario, causes);
  };
  CHECK(find_smallest(busy(12), 7, first_of(always), {}).tries == 3);
  CHECK(rare.tries > 3);
}

TEST_CASE("shrink: two faults that cancel each other are removed together") {
  const auto fails = [](const Scenario& scenario, std::uint64_t) {
    return has_all(scenario, {"0", "3", "4"}) &&
           has_all(scenario, {"1"}) == has_all(scenario, {"2"});
  };
  CHECK(ids_of(find_smallest(busy(5), 1, first_of(fails), {}).scenario) == Ids{"0", "3", "4"});
}

TEST_CASE(
    "shrink: a rare failure can be shrunk once the random walk finds a fault order that makes it "
    "likely") {
  const auto fails = [](const Scenario& scenario, std::uint64_t seed) {
    const auto position_of = [&](const char* id) {
      return std::ranges::find(scenario.faults, id, &harness::FaultSpec::id);
    };
    return (seed == 7 && scenario.faults == busy(6).faults) ||
           (has_all(scenario, {"1", "2"}) && position_of("2") < position_of("1"));
  };
  CHECK(ids_of(find_smallest(busy(6), 7, first_of(fails), {}).scenario) == Ids{"1", "2"});
}

TEST_CASE("shrink: a stopped search returns its best result, and does not report it as minimal") {
  int runs = 0;
  const auto fails = [&](const Scenario& scenario, std::uint64_t) {
    ++runs;
    return has_all(scenario, {"3"});
  };
  SearchOptions options;
  options.stop = [&] { return runs >= 5; };
  const Smallest smallest = find_smallest(busy(12), 1, first_of(fails), options);
  CHECK_FALSE(smallest.minimal);
  CHECK(runs < 40);
  CHECK(has_all(smallest.scenario, {"3"}));
  CHECK(smallest.scenario.faults.size() < 12);
}
