// Tests that a known failure hides no other one, and that storms do not make it look new.
#include "app/search/triage.h"

#include "app/project/accept_tables.h"
#include "app/search/failures.h"
#include "app/system.h"
#include "catch2.h"
#include "harness/scenario/toml_parser.h"
#include "traces.h"

namespace faultline::harness {
namespace {

FailureId lost_by(const std::string& mistake, const std::set<std::string>& faults = {}) {
  return {.rule = "output-lost", .mistake = mistake, .output = "out", .faults = faults};
}

/// The ids of the faults are their numbers. Each even one is a kill, and each odd one a pause.
struct TriageWithoutRuns {
  using Ids = std::vector<FailureId>;

  TriageWithoutRuns() { programs_of(scenario) = {program_with()}; }

  AppRunResult run(const Scenario& made) {
    ++runs;
    AppRunResult result;
    std::set<std::string> kinds;
    for (const FaultSpec& fault : made.faults) {
      result.injected[fault.id] = 1;
      kinds.emplace(info_of(fault.kind).name);
    }
    for (const Check& check : programs_of(made).front().system.checks)
      result.checks[check.name] = {1, 0};
    for (FailureId id : shown_by(result)) {
      id.faults = kinds;
      result.severity = RunResult::Outcome::safety;
      result.findings.push_back({.rule = id.rule, .check = id.check, .ids = {id}});
    }
    return result;
  }

  AppRunResult with_faults(std::size_t count, const FailureId& accepted) {
    runs = 0;
    scenario.faults.resize(count);
    for (std::size_t index = 0; index < count; ++index) {
      scenario.faults[index].id = std::to_string(index);
      scenario.faults[index].kind = index % 2 == 0 ? FaultKind::kill : FaultKind::pause;
    }
    return triage(run(scenario), scenario, {.accepted = {{"known", {accepted}}}},
                  {[this](const Scenario& made) { return run(made); }, threads_of});
  }

  Scenario scenario{application_system()};
  std::function<Ids(const AppRunResult&)> shown_by;
  std::function<std::string(const Scenario&)> threads_of = [](auto&) { return "waits in take"; };
  std::size_t runs = 0;
};

}  // namespace

TEST_CASE_METHOD(TriageWithoutRuns,
                 "triage: another cause, output or service in the same run fails") {
  FailureId other = lost_by("known");
  other.*GENERATE(&FailureId::mistake, &FailureId::output, &FailureId::service) = "other";
  shown_by = [&](auto&) { return Ids{lost_by("known"), other, lost_by("")}; };
  const AppRunResult result = with_faults(1, lost_by("known"));
  CHECK((result.ends_search() && result.accepted.size() == 1 && result.findings.size() == 2));
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: an unknown cause is accepted only after its faults") {
  shown_by = [](auto&) { return Ids{lost_by("")}; };
  CHECK(!with_faults(1, lost_by("", {"kill"})).has_failed());
  CHECK(with_faults(1, lost_by("", {"pause"})).has_failed());
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: its threads identify a stall") {
  shown_by = [](auto&) { return Ids{{.rule = "program-stalled", .history = "request-failed"}}; };
  CHECK(!with_faults(1, {.rule = "program-stalled", .threads = "waits in take"}).has_failed());
  CHECK(with_faults(1, {.rule = "program-stalled", .threads = "ended: beat"}).severity ==
        RunResult::Outcome::liveness);
}

TEST_CASE("triage: two stalls are one if the dumps have only missed some places of a loop") {
  const auto stall = [](const char* threads) {
    return FailureId{.rule = "program-stalled", .threads = threads};
  };
  const FailureId loop = stall("waits in ask | rest");
  CHECK(covers(stall("ended: beat; waits in ask | rest"), stall("ended: beat; waits in rest")));
  CHECK(is_same_failure(stall("waits in rest"), loop));
  CHECK(!covers(stall("waits in rest"), loop));
  for (const char* other : {"waits in poll | rest", "waits in ask; waits in rest", "",
                            "ended: beat; waits in rest", "billing waits in rest"})
    CHECK(!is_same_failure(loop, stall(other)));
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: a new stall is not reduced to an accepted one") {
  shown_by = [](auto& made) {
    const bool stalls = made.injected.contains("2") || made.injected.contains("40");
    return stalls ? Ids{{.rule = "program-stalled"}} : Ids();
  };
  threads_of = [](const Scenario& made) {
    return std::ranges::count(made.faults, "40", &FaultSpec::id) > 0 ? "ended: beat" : "known";
  };
  CHECK(with_faults(64, {.rule = "program-stalled", .threads = "known"}).has_failed());
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: two accepted kinds do not cover one of them alone") {
  shown_by = [](auto& made) { return made.injected.contains("7") ? Ids{lost_by("")} : Ids(); };
  CHECK(with_faults(64, lost_by("", {"kill", "pause"})).has_failed());
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: an accepted check does not hide the next one") {
  programs_of(scenario).front().system.checks = {{"first"}, {"second"}};
  shown_by = [](auto& made) {
    return Ids{{.rule = "check-failed", .check = made.checks.begin()->first}};
  };
  CHECK(with_faults(1, {.rule = "check-failed", .check = "first"}).findings.at(0).check ==
        "second");
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: a storm with a known cause costs no run") {
  shown_by = [](auto&) { return Ids{lost_by("known")}; };
  CHECK(!with_faults(64, lost_by("known")).has_failed());
  CHECK(runs == 1);
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: a storm's two faults are found behind known ones") {
  shown_by = [](auto& made) {
    const bool has_pair = made.injected.contains("7") && made.injected.contains("41");
    return has_pair || made.injected.contains("2") ? Ids{lost_by("")} : Ids();
  };
  const AppRunResult result = with_faults(64, lost_by("", {"kill"}));
  CHECK((result.accepted.size() == 1 && runs < 30));
  CHECK(scenario_of_witness(scenario, result.witnesses.at(0)).faults.size() == 2);
}

TEST_CASE_METHOD(TriageWithoutRuns,
                 "triage: a fault that only changes the history is no new failure") {
  shown_by = [](auto& made) {
    if (!made.injected.contains("2")) return Ids();
    return Ids{lost_by(made.injected.contains("9") ? "other" : "known")};
  };
  const AppRunResult result = with_faults(64, lost_by("known"));
  CHECK((!result.has_failed() && result.doubts.size() == 1));
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: storms with one new bug agree on its cause") {
  shown_by = [](auto& made) {
    if (!made.injected.contains("2")) return Ids();
    return Ids{lost_by(made.injected.contains("9") ? "other" : "new")};
  };
  const AppRunResult result = with_faults(GENERATE(8u, 64u), {.rule = "program-stalled"});
  REQUIRE(result.witnesses.size() == 1);
  CHECK(result.witnesses.front().failure_ids().front().mistake == "new");
}

TEST_CASE_METHOD(TriageWithoutRuns, "triage: the shrinker cannot turn its run into another") {
  shown_by = [](auto& made) {
    return Ids{{.rule = "check-failed", .check = made.injected.size() > 5 ? "new" : "known"}};
  };
  const AppRunResult result = with_faults(64, {.rule = "check-failed", .check = "known"});
  const AppRunResult& reduced = result.witnesses.at(0);
  REQUIRE(reduced.injected.size() == 6);
  CHECK(!is_worth_shrinking(reduced, /*shares_its_rule=*/true));
  CHECK(is_worth_shrinking(reduced, /*shares_its_rule=*/false));
}

TEST_CASE("accept: the printed tables accept their failures, and a table needs a reason") {
  const FailureId ids[] = {lost_by("a \"quoted\" one"), lost_by("", {"kill", "pause"})};
  std::vector<Problem> problems;
  const auto read = [&](const std::string& text) {
    const auto [root, of_syntax] = parse_toml(text);
    return read_accept_tables(*root.find("accept"), "", problems);
  };
  const std::vector<AcceptedFailure> tables = read(accept_tables_for(ids, ""));
  REQUIRE((tables.size() == 2 && problems.empty()));
  CHECK((covers(tables[0].ids[0], ids[0]) && covers(tables[1].ids[0], ids[1])));
  CHECK(!covers(tables[1].ids[0], lost_by("", {"kill"})));

  read(GENERATE("accept = [{ rule = 'output-lost' }]", "accept = [{ reason = 'a', rule = 'lost' }]",
                "accept = [{ reason = 'a', rule = 'output-lost', faults = ['lost-response'] }]",
                "accept = 'all'"));
  CHECK(problems.size() == 1);
}

}  // namespace faultline::harness
