// Tests the data from which a page is built. tests/cli/test_report_html.py tests how the page looks
// in a browser.
#include "reports/html/report.h"

#include "catch2.h"
#include "reports/capture/capture.h"
#include "reports/html/ci.h"
#include "reports/html/plots.h"
#include "reports/html/snapshots.h"
#include "runtime/sync.h"

namespace faultline::reports {
namespace {

bool contains(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

std::string headline_for(const checkers::Finding& finding) {
  Summary summary;
  summary.explanation.chain = {{Cause::Kind::violation, 1s, "", "", to_text(finding.sentence)}};
  set_finding(summary, finding, nullptr);
  return summary.headline;
}

TEST_CASE("summary: a sentence that is too long yields to the finding's own headline") {
  checkers::Finding finding{.anomaly = std::string(checkers::anomaly::property_violated),
                            .sentence = "'orders: paid once' is violated: op 3",
                            .headline = "'orders: paid once' is violated"};
  CHECK(headline_for(finding) == "'orders: paid once' is violated: op 3");
  finding.sentence += std::string(120, '3');
  CHECK(headline_for(finding) == "'orders: paid once' is violated");
  finding.headline.clear();
  CHECK(headline_for(finding).starts_with("A guarantee is violated"));
}

// A client writes two lines, in pieces that do not end at line boundaries. It writes a third line
// after the network is cut.
void run_lines(sim::World& world) {
  const sim::NodeId server = world.add_node("server", {"server"}, [](Env& env) {
    const auto listener = env.network.listen({"0.0.0.0", 7}).value();
    const auto stream = listener->accept(no_deadline);
    (void)sleep_until(no_deadline);
  });
  const sim::NodeId client = world.add_node("client", {"client"}, [](Env& env) {
    const auto stream = env.network.connect({"server", 7}, no_deadline).value();
    for (const char* piece : {"on", "e\ntwo\n", "three\n"}) {
      (void)write_all(*stream, as_bytes(piece), no_deadline);
      (void)sleep_until(env.clock.now() + 1s);
    }
  });
  world.run_for(1500ms);
  world.partition({server}, {client});
  world.run_for(1s);
}

std::optional<Decoded> decode_line(const sim::Flow&, Bytes pending) {
  const std::size_t end = as_text(pending).find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  return Decoded{end + 1, {.kind = "Line", .text = std::string(as_text(pending).substr(0, end))}};
}

TEST_CASE("capture: a user's decoder cuts a stream into messages, and the run stays the same") {
  sim::World world({.seed = 1});
  Capture capture(world, {.decoder = decode_line});
  run_lines(world);
  const Diagram diagram = capture.take();
  REQUIRE(diagram.messages.size() == 3);
  CHECK(diagram.messages[0].content.text == "one");
  CHECK(diagram.messages[1].content.text == "two");
  CHECK((diagram.messages[1].arrived > diagram.messages[1].sent));
  CHECK(!diagram.messages[2].arrived);
  CHECK(!diagram.lanes.at(0).client);
  CHECK(diagram.lanes.at(1).client);
  CHECK(affected_lanes(diagram, diagram.faults.at(0)) == std::vector<std::string>{"server"});
  sim::World unobserved({.seed = 1});
  run_lines(unobserved);
  CHECK(world.hash() == unobserved.hash());
}

TEST_CASE("plots: a write with acks=1 counts as acknowledged, and one with acks=0 as sent") {
  checkers::HistoryRecorder recorder;
  const checkers::LogRecord record{recorder.partition(std::string("t-0"))};
  for (const checkers::Acks acks : {checkers::Acks::leader, checkers::Acks::none}) {
    const Time at(acks == checkers::Acks::none ? 1s : 0s);
    const checkers::OperationId id = recorder.invoke_send(1, at, std::span(&record, 1));
    recorder.set_acks(id, acks);
    recorder.complete_send(id, at + 1ms, checkers::Outcome::ok, {});
  }
  Diagram diagram;
  set_operations(diagram, operations_of(recorder.history()), {});
  const std::vector<Plot> plots = client_plots(diagram);
  const std::vector<Plot::Row>& rates = plots.at(0).rows;
  CHECK(rates.front().values.at(0) > 0);
  CHECK(rates.back().values == std::vector<double>{0, 0, rates.front().values.at(0)});
  CHECK(plots.at(1).rows.front().values.at(0) == 1);
  CHECK(plots.at(2).rows.back().values.at(0) == 0);
}

TEST_CASE("page: the summary can be read back, and all text is escaped") {
  const std::string hostile = "</script><img src=x> {{name}} <!-- \xff\x01";
  Summary summary{
      .name = hostile, .headline = hostile, .scenario = hostile, .seed = UINT64_MAX - 1};
  summary.explanation.chain = {{Cause::Kind::violation, 5ms, hostile, "", hostile}};
  summary.explanation.curve = {{1s, {3, 4}, {1, 4}}};
  summary.explanation.decided = Decision{1s, 2s};
  const std::string page = render_report(summary, {.lanes = {{hostile, false}}});
  CHECK(!contains(page, "<img src=x>"));
  CHECK(!contains(page, "\xff"));
  CHECK(!contains(page, "\x01"));
  CHECK(summary_json(summary_in(page).value()) == summary_json(summary));
  CHECK(!summary_in(page.substr(0, page.find("until_ns"))));
  CHECK(!read_summary(R"({"faultline_report": 1, "findings": [], "seed": "seven"})"));
  CHECK(!read_summary(R"({"faultline_report": 2, "findings": []})"));
}

TEST_CASE("page: if there are too many messages, it keeps those near the causal chain") {
  Diagram diagram{.end = Time(10s)};
  for (int i = 0; i < 10'000; ++i)
    diagram.messages.push_back(
        {"a",
         "b",
         Time(1ms * i),
         {},
         {.gist = "number " + std::to_string(i), .text = std::string(1000, 'x')}});
  Summary summary;
  summary.explanation.chain = {{Cause::Kind::fault, 2s, "", "", "one"},
                               {Cause::Kind::violation, 9s, "", "", "two"}};
  const std::string page = render_report(summary, diagram);
  CHECK(page.size() < 3'000'000);
  CHECK(contains(page, "number 1900"));
  CHECK(contains(page, "number 9100"));
  CHECK(!contains(page, "number 5000"));
}

TEST_CASE(
    "snapshots: a truncation gets its own snapshot, even if the log has regrown by the next "
    "instant") {
  const LogTimeline log{.states = {{.at = Time(1s), .node = "a", .end = 9},
                                   {.at = Time(2s), .node = "a", .end = 5},
                                   {.at = Time(3s), .node = "a", .end = 12}}};
  const std::vector<Snapshot> snapshots = snapshots_of(log, std::vector{Time(1s)});
  REQUIRE(snapshots.size() == 3);
  CHECK(snapshots[1].replicas.at(0).lost_from == 5);
  CHECK(snapshots[1].replicas.at(0).lost_until == 9);
  CHECK(snapshots[2].replicas.at(0).lost_until == 0);
  CHECK(snapshots[2].replicas.at(0).state.end == 12);
}

TEST_CASE(
    "plots: a partition is unavailable from a failed write to its next acknowledgement, whatever "
    "others do") {
  const auto write = [](Duration at, const char* partition,
                        checkers::Outcome outcome = checkers::Outcome::ok) {
    return Operation{"writer", Time(at), Time(at + 10ms), "", outcome, {partition}, true};
  };
  Diagram diagram;
  set_operations(
      diagram,
      {write(0s, "a"), write(5s, "a", checkers::Outcome::fail), write(6s, "b"), write(7s, "a")},
      {});
  const std::vector<Plot> plots = client_plots(diagram);
  double longest_ms = 0;
  for (const Plot::Row& row : plots.at(2).rows) longest_ms = std::max(longest_ms, row.values[0]);
  CHECK(longest_ms == Catch::Approx(2010));
}

TEST_CASE("ci: an annotation is one line, whatever its texts hold") {
  const std::vector<TestCase> cases{
      {.name = "fine", .status = TestCase::Status::passed},
      {"seed 2", "a,b.toml", TestCase::Status::failure, "", "5% lost", "x\n::stop"}};
  CHECK(github_annotations("a:b", cases) ==
        "::error file=a%2Cb.toml,title=a%3Ab%2C seed 2::5%25 lost%0Ax%0A::stop\n");
}

}  // namespace
}  // namespace faultline::reports
