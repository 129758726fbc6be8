// Tests which runs follow from the results of other runs, and how a plan is split.
#include <rapidcheck.h>

#include "app/plan/explorer.h"
#include "app/search/sequels.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

/// A program whose baseline only posts to a server, and a plan without runs.
struct Example {
  Example() {
    baseline.add_moment(request_kinds::http_write.before, "pay-0", {.at = Time(1s)});
    baseline.add_moment(request_kinds::http_write.after, "pay-0", {.at = Time(1s)});
  }

  Behaviour behaviour(const Probe& probe, Duration at) const {
    return {std::string(probe.name) + " anew", std::string(probe.name), "pay-0", program.name,
            at.count()};
  }

  Program program = program_with();
  AppTrace baseline = trace_with(program, {});
  Expectation expectation = expectation_of(program, baseline);
  Scenario scenario;

  FaultPlan plan{{{scenario, program, baseline, expectation}},
                 {FaultCategory::kill, FaultCategory::sigterm, FaultCategory::lasting_error},
                 {}};
};

PlannedRun run_with_errors() {
  const FaultMaker make({&request_kinds::http_write, false, "pay-0"});
  return run_at(FaultCategory::lasting_error, {make.error("503", short_fault_time)}, {1s, 1s});
}

/// Returns the result of a program that has retried for so long.
AppRunResult result_of(Duration retries) {
  return {.longest_hold = retries.count(), .injected = {{"fault", Duration(1s).count()}}};
}

}  // namespace

TEST_CASE("sequels: a fault gets longer only while the program still retries") {
  const Example example;
  PlannedRun planned = run_with_errors();
  planned.outlast_retries(outage_time);
  planned.outlast_retries(longest_fault_time);

  CHECK(rc::check("for any time after which it gives up", [&] {
    const Duration limit = *rc::gen::resize(100, rc::gen::inRange(0, 500)) * 1s;
    const bool exits = *rc::gen::arbitrary<bool>();
    std::vector<AppRunResult> results;
    std::vector<PlannedRun> runs{planned};
    while (results.size() < runs.size()) {
      const Duration length = length_of(runs[results.size()].faults.front());
      results.push_back(result_of(std::min(limit, length)));
      if (exits && limit < length) results.back().first_exit = (1s + limit).count();
      runs = with_sequels(planned, results, example.plan);
    }

    const Duration longest = length_of(runs.back().faults.front());
    RC_ASSERT(longest > limit && runs.size() <= 3u);
    if (limit < outage_time / 2 || (exits && limit < outage_time))
      RC_ASSERT(longest <= outage_time);
  }));
}

TEST_CASE("sequels: the process is stopped during the first restore after the fault") {
  const Example example;
  const FaultMaker make({&request_kinds::delivery, true});
  PlannedRun planned =
      run_at(FaultCategory::kill, {make.fault(FaultKind::kill, "app-0")}, {1s, 1s});
  planned.disturbs_restore = true;
  AppRunResult result = result_of(0s);
  result.last_restores[example.program.name] = Duration(500ms).count();
  CHECK(with_sequels(planned, {&result, 1}, example.plan).size() == 1);

  result.last_restores[example.program.name] = Duration(50s).count();
  const std::vector<PlannedRun> runs = with_sequels(planned, {&result, 1}, example.plan);
  REQUIRE(runs.size() == 2);
  const FaultSpec& stop = runs.back().faults.back();
  CHECK((stop.kind == FaultKind::stop && stop.when == "during restore" && stop.at.low == 1s));
  CHECK(runs.back().duration() > 50s);
}

TEST_CASE("explorer: a new behaviour after a fault becomes the target of one further fault") {
  Example example;
  const PlannedRun parent = run_with_errors();
  example.plan.runs = {parent};
  example.plan.required = 1;
  Explorer explorer(example.plan);

  const std::vector<Behaviour> usual = behaviours_in(example.baseline, example.program.name);
  CHECK(!explorer.learn(parent, {usual, {}, 500ms}));
  CHECK(explorer.runs_left() == 0);

  const Behaviour news[] = {example.behaviour(request_kinds::http_write.after, 5s),
                            example.behaviour(request_kinds::http_read.after, 6s),
                            example.behaviour(request_kinds::http_write.before, 500ms)};
  CHECK(explorer.learn(parent, {news, {}, 1s}));
  CHECK(!explorer.learn(parent, {news, {}, 1s}));

  std::vector<PlannedRun> learned;
  std::set<std::uint64_t> seeds;
  for (int turn = 0; turn < 20; ++turn) {
    const PlannedRun run = explorer.next();
    if (run.category == FaultCategory::pairs) {
      learned.push_back(run);
    } else {
      CHECK(seeds.insert(run.seed).second);
    }
  }
  // The request that the baseline never sends comes first, although it only reads.
  REQUIRE(learned.size() == 2);
  CHECK(learned[0].faults.back().when == "after HTTP read");
  CHECK(learned[0].seed == parent.seed);
  CHECK(learned[0].faults.front() == parent.faults.front());
  CHECK(learned[1].faults.back().when == "after HTTP write");
}

TEST_CASE("plan: a write of the program's start is not its busiest") {
  Example example;
  AppTrace& baseline = example.baseline;
  const Moment write{&request_kinds::http_write, false, "pay-0"};
  baseline.client.first_delivery = Time(2s);
  baseline.first_part_ended = Time(9s);
  baseline.add_moment(write.probe(), write.server, {.at = Time(3s), .previous = Time(1s)});

  CHECK(time_of(Occurrence::busiest, write, baseline).reached == 3s);
  CHECK(time_of(Occurrence::first, write, baseline).reached == 1s);
}

TEST_CASE("plan: the shards have each run once, and keep it required or rare") {
  const Example example;
  CHECK(rc::check("for any plan", [&] {
    FaultPlan whole = example.plan;
    whole.required = *rc::gen::inRange<std::size_t>(0, 9);
    whole.rare = *rc::gen::inRange<std::size_t>(0, 9);
    const std::size_t runs = whole.required + whole.rare + *rc::gen::inRange<std::size_t>(0, 9);
    for (std::uint64_t seed = 0; seed < runs; ++seed)
      whole.runs.push_back({.category = {}, .seed = seed});

    const auto count = *rc::gen::inRange<std::uint64_t>(1, 7);
    std::set<std::uint64_t> made;
    for (std::uint64_t index = 0; index < count; ++index) {
      FaultPlan part = whole;
      part.keep_only({index, count});
      for (std::size_t at = 0; at < part.runs.size(); ++at) {
        const std::uint64_t seed = part.runs[at].seed;
        RC_ASSERT(made.insert(seed).second);
        RC_ASSERT((at < part.required) == (seed < whole.required));
        RC_ASSERT((at < part.required + part.rare) == (seed < whole.required + whole.rare));
      }
    }
    RC_ASSERT(made.size() == runs);
  }));
}

}  // namespace faultline::harness
