// Tests the search, its verdict and the merge of its shards, with a runner that runs nothing.
#include "app/search/search.h"

#include "app/search/merge.h"
#include "app/search/verdict.h"
#include "app/system.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

constexpr std::uint64_t required_runs = 6;

AppRunResult loss() {
  return {.outcome = AppOutcome::broken,
          .severity = RunResult::Outcome::safety,
          .findings = {{.rule = std::string(program_rules::lost), .application = "app"}}};
}

AppRunResult loss_by(const std::string& mistake) {
  AppRunResult run = loss();
  run.findings.front().ids = {{.rule = run.findings.front().rule, .mistake = mistake}};
  return run;
}

/// Each run takes one second, and its seed is its number.
struct SearchWithoutRuns {
  SearchWithoutRuns() {
    program.name = "app";
    programs_of(scenario) = {program};
    plan.random = scenario;
    const FaultMaker make({&request_kinds::http_write, true, "pay-0"});
    for (; plan.required < required_runs; ++plan.required) {
      plan.runs.push_back(
          run_at(FaultCategory::kill, {make.fault(FaultKind::kill, actor)}, {1s, 1s}));
      plan.runs.back().seed = plan.required;
    }

    options.runner = {.run = [this](const Scenario& made, std::uint64_t seed,
                                    auto&&...) { return run(made, seed); },
                      .repeat =
                          [this](const Scenario&, std::uint64_t, AppRunResult& result, auto&&...) {
                            result.diverges = result.diverges_from_copy =
                                uses_copies && has_bad_copies;
                          },
                      .baseline = [](auto&&...) -> Result<const Baseline*> {
                        return Error(Errc::unsupported, "");
                      },
                      .stop_copies = [this] { uses_copies = false; },
                      .in_workers = std::bind_front(&SearchWithoutRuns::in_workers, this),
                      .tell_pool = [this](const std::string& message) { tell(message); }};
  }

  CheckedRun run(const Scenario& made, std::uint64_t seed) {
    now += 1;
    has_control_runs = programs_of(made).front().control_runs;
    AppRunResult result = result_of(seed);
    result.starts.copied = uses_copies ? 1 : 0;
    for (const FaultSpec& fault : made.faults) result.injected[fault.id] = 1;
    return {result, {}};
  }

  /// With `is_reversed`, the last job finishes first, as it may with many workers.
  bool in_workers(SeedRange jobs, unsigned, const std::function<std::string(std::uint64_t)>& work,
                  const PoolEvents& events) {
    for (std::uint64_t index = jobs.first; index <= jobs.last && !events.enough(); ++index) {
      const std::uint64_t job = is_reversed ? jobs.last - index : index;
      tell = [&](const std::string& message) { events.on_message(job, message); };
      if (crashes_at == now) {
        crashes_at = -1;
        events.on_crash(job, "killed by signal 11");
      } else {
        events.on_result(job, work(job));
      }
    }
    return true;
  }

  std::string verdict() {
    search = search_app(plan, options);
    const AppFinding finding = search.worst ? search.worst->result.findings.front() : AppFinding();
    return verdict_on(search, finding, {&program, 1}, false).words;
  }

  Program program = program_with();
  AppTrace baseline = trace_with(program, {});
  Expectation expectation = expectation_of(program, baseline);
  Scenario scenario{application_system()};
  FaultPlan plan{{{scenario, program, baseline, expectation}}, {FaultCategory::kill}, {}};

  std::function<AppRunResult(std::uint64_t number)> result_of = [](std::uint64_t) {
    return AppRunResult();
  };
  double interrupted_at = 1e9;
  double crashes_at = -1;
  bool is_reversed = false;
  bool has_bad_copies = false;

  double now = 0;
  bool uses_copies = true;
  bool has_control_runs = false;
  std::function<void(const std::string&)> tell;
  AppSearchOptions options{.budget = {},
                           .runs = required_runs,
                           .batches_faults = false,
                           .runner = {},
                           .seconds = [this] { return now; },
                           .is_interrupted = [this] { return now >= interrupted_at; },
                           .on_progress = [](const SearchProgress&) {},
                           .on_failure = [](const AppFinding&, bool) {}};
  AppSearch search;
};

std::string shard(std::string_view part, int exit_code, std::string_view options = "same") {
  return JsonValue{{"verdict", exit_code == 0 ? "at-least-once held" : "stalled"},
                   {"exit_code", static_cast<unsigned>(exit_code)},
                   {"runs", 3U},
                   {"excuses", {{"bad-record", 2U}}},
                   {"shard",
                    {{"part", part},
                     {"of_test",
                      {{"version", "1"},
                       {"options", options},
                       {"variables", "1"},
                       {"files", "1"},
                       {"plan", "1"}}}}}}
      .dump();
}

}  // namespace

TEST_CASE_METHOD(SearchWithoutRuns, "search: it holds once the required runs have passed") {
  CHECK(verdict() == "at-least-once held");
  CHECK((search.stop == StopReason::plan_done && search.runs == required_runs));
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: it ends with storms, and a budget buys more") {
  plan.storms = 3;
  plan.matrix = {{.name = "POST",
                  .phase = RowPhase::work,
                  .application = "app",
                  .storm_faults = {{FaultCategory::kill, plan.runs.front().faults}}}};
  options.runs.reset();
  SECTION("by default") {
    CHECK(verdict() == "at-least-once held");
    CHECK((storms_in(search) == 3 && search.runs == required_runs + 3));
  }
  SECTION("with a budget") {
    options.budget = 60s;
    CHECK((verdict() == "at-least-once held" && storms_in(search) > 10));
  }
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: the first failure of the plan wins, not the fastest") {
  is_reversed = GENERATE(false, true);
  result_of = [](std::uint64_t number) { return number >= 2 ? loss() : AppRunResult(); };
  CHECK(verdict() == "at-least-once is broken");
  CHECK((search.stop == StopReason::failure && search.worst->seed == 2 && search.runs == 3));
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: a budget or an interrupt leaves it incomplete") {
  const StopReason reason = GENERATE(StopReason::budget, StopReason::interrupted);
  if (reason == StopReason::budget) options.budget = 2s;
  if (reason == StopReason::interrupted) interrupted_at = 2;
  CHECK(verdict() == "incomplete");
  CHECK((search.stop == reason && search.required_left == required_runs - 2));
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: the budget does not end the check of a failure") {
  options.budget = 2s;
  result_of = [this](std::uint64_t number) {
    AppRunResult result = number == 1 ? loss() : AppRunResult();
    result.took_shortcut = now == 2;
    return result;
  };
  CHECK(verdict() == "at-least-once is broken");
  CHECK(now == 3);
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: a crashed worker and a doubt give no verdict") {
  SECTION("crash") {
    crashes_at = 3;
    CHECK(verdict() == "no verdict");
  }
  SECTION("doubt") {
    result_of = [](std::uint64_t) { return AppRunResult{AppOutcome::inconclusive}; };
    CHECK(verdict() == "inconclusive");
  }
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: a copy that differs in a passing run is not used") {
  has_bad_copies = true;
  result_of = [this](std::uint64_t number) {
    return number == 4 && !uses_copies ? loss() : AppRunResult();
  };
  CHECK(verdict() == "at-least-once is broken");
  CHECK(search.has_bad_copy);
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: it goes on after a value that a control run excuses") {
  const bool has_later_loss = GENERATE(false, true);
  result_of = [&](std::uint64_t number) {
    if (number != 1) return number == 4 && has_later_loss ? loss() : AppRunResult();
    if (has_control_runs) return AppRunResult{.excuses = {{"delay:/age", 7}}};
    AppRunResult changed = loss();
    changed.has_changed_value = true;
    return changed;
  };
  CHECK(verdict() == (has_later_loss ? "at-least-once is broken" : "at-least-once held"));
  CHECK(search.excuses.at("delay:/age") == 7);
  // A replay of the failure must excuse the same.
  if (has_later_loss) CHECK(programs_of(search.worst->scenario).front().control_runs);
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: it keeps going, and has each failure once") {
  is_reversed = GENERATE(false, true);
  options.known.keeps_going = true;
  result_of = [](std::uint64_t number) { return loss_by(number == 3 ? "rare" : "common"); };
  CHECK(verdict() == "at-least-once is broken");
  CHECK((search.stop == StopReason::plan_done && search.runs == required_runs));
  REQUIRE(search.failures.size() == 2);
  CHECK((search.failures[0].example.seed == 0 && search.failures[0].runs.size() == 5));
  CHECK(search.failures[1].example.seed == 3);
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: only a failure that is not accepted ends it") {
  is_reversed = GENERATE(false, true);
  const bool has_other = GENERATE(false, true);
  options.known.accepted = {{"known", loss_by("common").failure_ids()}};
  result_of = [&](std::uint64_t number) {
    return loss_by(number == 3 && has_other ? "" : "common");
  };
  CHECK(verdict() == (has_other ? "at-least-once is broken"
                                : "at-least-once held except for 1 accepted failure"));
  CHECK(search.accepted.at(0) == (has_other ? 3 : required_runs));
}

TEST_CASE_METHOD(SearchWithoutRuns, "search: after Ctrl-C, a changed value is only a doubt") {
  interrupted_at = 1;
  result_of = [](std::uint64_t) {
    AppRunResult changed = loss();
    changed.findings.front().rule = program_rules::wrong_value;
    changed.has_changed_value = true;
    return changed;
  };
  CHECK(verdict() == "incomplete");
  CHECK((search.has_unconfirmed_failure && now == 1));
}

TEST_CASE("merge: only all shards together show that an accepted failure no longer occurs") {
  const auto with_runs = [](std::string_view part, unsigned runs) {
    JsonValue result = JsonValue::parse(shard(part, 0));
    result["complete"] = true;
    result["accepted"][0]["runs"] = runs;
    return std::pair(std::string(part), result.dump());
  };
  const auto is_gone = [](const ShardFiles& files) {
    return merge_results(files)->json["accepted"][0]["no_longer_occurs"] == true;
  };
  CHECK(is_gone({with_runs("1/2", 0), with_runs("2/2", 0)}));
  CHECK(!is_gone({with_runs("1/2", 0)}));
  CHECK(merge_results({with_runs("1/2", 0), with_runs("2/2", 4)})->verdict ==
        "at-least-once held except for 1 accepted failure");
}

TEST_CASE("merge: the worst shard decides, and a missing one keeps the rest from holding") {
  const MergedShards all = merge_results({{"a", shard("1/2", 0)}, {"b", shard("2/2", 3)}}).value();
  CHECK((all.verdict == "stalled" && all.json["runs"] == 6));
  CHECK(all.json["excuses"]["bad-record"] == 4);

  CHECK(merge_results({{"a", shard("1/2", 0)}})->verdict == "incomplete");
  CHECK(!merge_results({{"a", shard("1/2", 0)}, {"b", shard("1/2", 0)}}));
  CHECK(!merge_results({{"a", shard("1/2", 0)}, {"b", shard("2/2", 0, "other")}}));
}

}  // namespace faultline::harness
