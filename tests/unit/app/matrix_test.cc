// Tests the rows and the cells of the fault matrix, and when a cell counts as tested.
#include <rapidcheck.h>

#include "app/plan/retarget.h"
#include "app/plan/storms.h"
#include "app/protocols/write_detector.h"
#include "app/search/coverage.h"
#include "app/search/sequels.h"
#include "app/system.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using CellState = reports::FaultMatrix::State;

/// A program that posts each record to a server.
struct SmallMatrix {
  SmallMatrix() {
    programs_of(scenario) = {program};
    expectation.has_input = true;
    baseline.client.first_delivery = Time(1s);
    baseline.first_part_ended = Time(5s);
    add_row(post, request_kinds::http_write);
    for (const Probe* probe : {&request_kinds::http_write.before, &request_kinds::http_write.after})
      baseline.add_moment(*probe, "pay-0", {.at = Time(2s), .context = {.row = post}});
  }

  void add_row(const std::string& name, const RequestKind& kind) {
    const std::vector times{Time(2s), Time(3s), Time(7s)};
    baseline.rows[name] = {.kind = &kind, .server = "pay-0", .before = times, .after = times};
  }

  FaultPlan plan(bool is_thorough = false) const {
    using enum FaultCategory;
    return plan_faults({{scenario, program, baseline, expectation, false, is_thorough}}, nullptr,
                       {kill, lost_response, server_down});
  }

  /// Returns the state of the kill after the POST, once the first run has that result.
  CellState state_after(const AppRunResult& result) const {
    const FaultPlan made = plan();
    MatrixCoverage coverage(made);
    coverage.add(made.runs.front(), result);
    return coverage.matrix().rows.front().cells.at(1).state;
  }

  const std::string post = "pay-0: POST /charges";
  Program program = program_with();
  AppTrace baseline = trace_with(program, {});
  Expectation expectation = expectation_of(program, baseline);
  Scenario scenario{application_system()};
};

}  // namespace

TEST_CASE("matrix: the shape of a request has none of its values") {
  CHECK(shape_of("PUT /users/user-17/mail?to=ann", false) == "PUT /users/*/mail");
  CHECK(shape_of("SET lock:7 ann NX", false) == "SET lock:*");
  CHECK(shape_of("BEGIN; insert into \"t2\" values ('a from b')", true) == "INSERT t2");
  CHECK(shape_of("/* job */ select add_invoice('from ann')", true) == "SELECT add_invoice");
  CHECK(verb_of_row("shop: db-0: INSERT t2") == "shop: db-0: INSERT");
}

TEST_CASE("matrix: each row has kills, a broken connection and an outage, whatever its kind") {
  CHECK(rc::check("and a thorough search requires them all", [] {
    using namespace request_kinds;
    SmallMatrix example;
    example.add_row("pay-0: ANY", **rc::gen::element(&other_request, &sql_read, &subscribe, &tcp));
    example.baseline.rows["pay-0: ANY"].blocks = *rc::gen::arbitrary<bool>();
    example.baseline.client.first_delivery = Time(*rc::gen::element(1, 3, 9) * 1s);

    const FaultPlan plan = example.plan(/*is_thorough=*/true);
    const auto is_its = [](const PlannedRun& run) { return run.faults[0].request == "pay-0: ANY"; };
    RC_ASSERT(std::ranges::count_if(std::span(plan.runs).first(plan.required), is_its) == 4);
  }));
}

TEST_CASE_METHOD(SmallMatrix, "matrix: many keys of one command are sampled, and counted") {
  for (char key = 'a'; key <= 'z'; ++key)
    add_row(std::string("pay-0: GET /") + key, request_kinds::http_read);
  const std::vector<MatrixRow> rows = plan().matrix;
  CHECK(rows.size() == 1 + rows_per_verb_max);
  CHECK(rows.back().stands_for == 26 - rows_per_verb_max);
}

TEST_CASE_METHOD(SmallMatrix, "matrix: a cell counts only if a mistake could have shown in it") {
  AppRunResult result{.hit_rows = {post}, .injected = {{"kill", 1}}};
  CHECK(state_after(result) == CellState::passed);

  SECTION("another request") { result.hit_rows = {"pay-0: POST /other"}; }
  SECTION("no fault") { result.injected.clear(); }
  SECTION("no verdict") { result.outcome = AppOutcome::inconclusive; }
  SECTION("later input") { program.guarantee = checkers::Guarantee::last_value; }
  CHECK(state_after(result) < CellState::passed);
}

TEST_CASE_METHOD(SmallMatrix, "matrix: a provoked request gets two kills and an outage") {
  const FaultPlan made = plan();
  MatrixCoverage coverage(made);
  const ProvokedRow undo{.name = "pay-0: POST /refunds",
                         .application = program.name,
                         .server = "pay-0",
                         .probes = {"before HTTP write", "after HTTP write"},
                         .delay = Duration(100s).count()};
  coverage.add(made.runs.front(),
               {.hit_rows = {post}, .provoked = {undo}, .injected = {{"kill", 1}}});

  const std::vector<PlannedRun> runs = coverage.provoked_runs();
  REQUIRE(runs.size() == 3);
  CHECK(runs[2].cell->category == FaultCategory::server_down);
  CHECK(runs[0].faults.front() == made.runs.front().faults.front());
  CHECK((runs[1].faults.back().request == undo.name && runs[1].duration() > 100s));
  CHECK(coverage.matrix().rows.back().phase == "provoked");

  const auto state_of_kill = [&] { return coverage.matrix().rows.back().cells.front().state; };
  AppRunResult result{.hit_rows = {post, undo.name}, .injected = {{"a", 1}, {"b", 2}}};
  PlannedRun run = runs[0];
  SECTION("a failure before the kill says nothing about it") {
    result = {.severity = RunResult::Outcome::safety, .hit_rows = {post, ""}};
  }
  SECTION("another request has taken the fault") { result.hit_rows.back() = post; }
  SECTION("only the first fault has hit the request") {
    run.faults.front().request.clear();
    result.hit_rows = {undo.name, ""};
  }
  SECTION("a damaged record may be lost") { run.faults.front().kind = FaultKind::bad_record; }
  coverage.add(run, result);
  CHECK(state_of_kill() < CellState::passed);
}

TEST_CASE_METHOD(SmallMatrix, "matrix: a provoked request gets errors that no baseline shows") {
  FaultPlan made = plan();
  made.categories = {FaultCategory::error_response, FaultCategory::lasting_error};
  MatrixCoverage coverage(made);
  const ProvokedRow alert{.name = "pager-0: POST /alerts",
                          .application = program.name,
                          .server = "pager-0",
                          .probes = {"before HTTP write"},
                          .server_kind = std::string(kind_speaking("http")->name)};
  coverage.add(made.runs.front(),
               {.hit_rows = {post}, .provoked = {alert}, .injected = {{"kill", 1}}});

  const std::vector<PlannedRun> runs = coverage.provoked_runs();
  REQUIRE(runs.size() > 1);
  CHECK(runs.front().faults.back().kind == FaultKind::lasting_error);
  CHECK(runs.back().faults.back().kind == FaultKind::error_response);
  const PlannedRun storm = storm_of(made, coverage.provoked_rows(), 2);
  CHECK(std::ranges::count(storm.faults, alert.name, &FaultSpec::request) > 0);
}

TEST_CASE_METHOD(SmallMatrix, "storms: they destroy no data, and restart the program only early") {
  const FaultPlan made =
      plan_faults({{scenario, program, baseline, expectation, /*has_fatal_faults=*/true}}, nullptr,
                  plan().categories);
  CHECK(rc::check("for any number", [&](std::uint32_t number) {
    const PlannedRun storm = storm_of(made, {}, number);
    RC_ASSERT(!storm.faults.empty() && storm == storm_of(made, {}, number));
    for (const FaultSpec& fault : storm.faults) {
      RC_ASSERT(fault.kind != FaultKind::wipe && fault.kind != FaultKind::power_loss);
      RC_ASSERT(fault.at.low <= *storm.input_until && length_of(fault) <= short_fault_time);
      if (fault.kind == FaultKind::kill && fault.node == "actor")
        RC_ASSERT(fault.at.low < *storm.input_until / 2);
    }
  }));
}

TEST_CASE_METHOD(SmallMatrix, "storms: the first hits one process dozens of times") {
  FaultPlan made = plan();
  const PlannedRun storm = storm_of(made, {}, 0);
  CHECK(storm.faults.size() >= 48);
  for (const FaultSpec& fault : storm.faults) CHECK(fault.kind == FaultKind::lost_response);
  CHECK((has_missed(storm, {}) && !has_missed(storm, {.injected = {{"one", 1}}})));
  CHECK((made.storms == 4 && plan(true).storms >= 30));

  made.keep_only({1, 3});
  CHECK((made.storms == 2 && storm_of(made, {}, 0) != storm));
}

TEST_CASE_METHOD(SmallMatrix, "matrix: a kind that applies only to idle requests is required") {
  add_row("pay-0: subscribe", request_kinds::subscribe);
  const FaultPlan made =
      plan_faults({{scenario, program, baseline, expectation}}, nullptr, {FaultCategory::silence});
  CHECK(made.required == 1);
}

TEST_CASE_METHOD(SmallMatrix, "matrix: a connection that breaks at a wait breaks again") {
  add_row("pay-0: POP", request_kinds::delivery);
  add_row("pay-0: HELLO", request_kinds::other_request);
  baseline.rows["pay-0: HELLO"].opens_connections = true;
  const FaultPlan made = plan();
  const std::vector<FaultSpec>& faults = made.runs.at(made.required - 1).faults;
  REQUIRE(faults.size() == 2);
  CHECK((faults[0].request == "pay-0: POP" && faults[1].request == "pay-0: HELLO"));
}

TEST_CASE_METHOD(SmallMatrix, "matrix: a saved fault finds its row's request after an input") {
  baseline.input = {{{}, "", Time(6s)}};
  scenario.faults = plan().matrix.front().runs.front().faults;
  programs_of(scenario).front().input_limit = 1;
  const Scenario moved = retarget(scenario, std::vector<Baseline>{{baseline, expectation}}).back();
  CHECK(moved.faults.front().at.low > 3s);
  CHECK(!programs_of(moved).front().input_limit);
}

TEST_CASE("matrix: shards add their cells up") {
  const auto shard = [](CellState before, CellState after) {
    return reports::FaultMatrix{{{"a", "work", 0, {{"kill", "0", before}, {"kill", "1", after}}}}};
  };
  reports::FaultMatrix all = shard(CellState::passed, CellState::untested);
  all.add(shard(CellState::not_reached, CellState::passed));
  CHECK((all.cells() == 2 && all.tested() == 2));
}

TEST_CASE("write detector: a rise of the count shows a write, and the program sees no count") {
  const std::unique_ptr<WireProtocol> wire = kind_named("postgres")->make_wire(false);
  const auto message = [](char type, const std::string& body) {
    return std::string{type, 0, 0, 0, static_cast<char>(4 + body.size())} + body;
  };
  std::set<std::string> found;
  WriteDetector detector(*wire, found);
  const auto count_before = [&](const std::string& query, char count) {
    REQUIRE(detector.asks(true, query));
    CHECK(detector.filter(message('D', {0, 1, 0, 0, 0, 1, count}) + message('A', "news")).empty());
    CHECK(detector.filter(message('Z', "I") + "own") == message('A', "news") + "own");
  };

  count_before("reads", '3');
  count_before("writes", '3');
  count_before("precedes a request that cannot be separated", '4');
  CHECK(!detector.asks(false, ""));
  count_before("precedes a reset", '9');
  count_before("", '0');
  CHECK(found == std::set<std::string>{"writes"});
}

}  // namespace faultline::harness
