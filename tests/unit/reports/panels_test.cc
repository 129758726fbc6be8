// Tests the data of the group, transaction and cycle panels, and which data the page of a long run
// keeps.

#include "catch2.h"
#include "checkers/cycle.h"
#include "reports/html/group_timeline.h"
#include "reports/html/plots.h"
#include "reports/html/report.h"
#include "reports/html/transaction_timeline.h"

namespace faultline::reports {
namespace {

TEST_CASE(
    "group: a member owns a partition until its own next rebalance, whatever other members are "
    "given") {
  using checkers::OperationKind;
  checkers::HistoryRecorder recorder;
  const std::vector<checkers::LogRecord> one{{recorder.partition(std::string("t-0")), 7}};
  const auto rebalance = [&](std::int32_t process, Duration at, const char* group,
                             std::span<const checkers::LogRecord> given) {
    const checkers::OperationId id =
        recorder.invoke_listing(OperationKind::rebalance, process, Time(at));
    recorder.set_group(id, group, process);
    recorder.complete_listing(id, Time(at), checkers::Outcome::ok, given);
  };
  rebalance(1, 1s, "g", one);
  rebalance(2, 2s, "g", one);
  const checkers::OperationId commit =
      recorder.invoke_positioning(OperationKind::commit, 1, Time(3s), one);
  recorder.set_group(commit, "g", 1);
  recorder.complete(commit, Time(3s), checkers::Outcome::ok);
  rebalance(1, 4s, "g", {});
  rebalance(3, 5s, "other", one);
  Diagram diagram;
  set_operations(diagram, operations_of(recorder.history()), std::vector{commit.value()});

  const GroupTimeline timeline = group_timeline(diagram, recorder.history(), "g", "");
  REQUIRE(timeline.owners.size() == 2);
  CHECK((timeline.owners[0].end == Time(4s)));
  CHECK((timeline.owners[1].begin == Time(2s)));
  CHECK((timeline.owners[1].end == diagram.end));
  REQUIRE(timeline.offsets.size() == 1);
  CHECK(timeline.offsets[0].offset == 7);
  CHECK(timeline.offsets[0].offending);
  CHECK(!group_timeline(diagram, recorder.history(), "g", "t-1").offsets.at(0).offending);
}

// Producers 1 and 2 interleave. The first marker of producer 1 is lost with its leader.
TransactionTimeline interleaved_transactions() {
  using Kind = LogBatch::Kind;
  return {.partition = "t-0",
          .batches = {{.appended = Time(1s), .first = 0, .last = 0},
                      {.appended = Time(2s),
                       .first = 1,
                       .last = 1,
                       .kind = Kind::transactional,
                       .producer = 1},
                      {.appended = Time(3s),
                       .first = 2,
                       .last = 2,
                       .kind = Kind::transactional,
                       .producer = 2},
                      {Time(4s), Time(5s), 3, 3, Kind::commit_marker, 1},
                      {.appended = Time(6s),
                       .first = 3,
                       .last = 3,
                       .kind = Kind::abort_marker,
                       .producer = 1}},
          .leader = {{Time(1s), 0, 0, 1}, {Time(7s), 2, 4, 4}}};
}

TEST_CASE("transactions: a batch's transaction ends at its producer's next surviving marker") {
  const TransactionTimeline timeline = interleaved_transactions();
  CHECK(!marker_of(timeline, 0));
  CHECK(marker_of(timeline, 1) == 4U);
  CHECK(!marker_of(timeline, 2));
}

TEST_CASE("transactions: only a finding about a transaction gets their timeline") {
  checkers::HistoryRecorder recorder;
  const checkers::LogRecord record{recorder.partition(std::string("t-0"))};
  const checkers::OperationId id = recorder.invoke_txn(1, Time(1s), std::span(&record, 1));
  recorder.complete_txn(id, Time(7s), checkers::Outcome::ok, std::vector<std::int64_t>{1}, {});
  const auto timeline_of = [&](std::string_view rule, std::optional<std::int64_t> offset) {
    const checkers::Finding finding{
        .anomaly = std::string(rule), .subject = "t-0", .record = offset};
    return transaction_timeline(interleaved_transactions(), recorder.history(), finding, Time(8s));
  };
  CHECK(timeline_of(checkers::anomaly::lost_write, 0).batches.empty());
  const TransactionTimeline lost = timeline_of(checkers::anomaly::lost_write, 1);
  CHECK(lost.offset == 1);
  CHECK(lost.batches.at(1).told == checkers::Outcome::ok);
  CHECK(!lost.batches.at(2).operation);
  CHECK(timeline_of(checkers::anomaly::transaction_overdue, std::nullopt).offset == 2);
  TransactionTimeline stable = interleaved_transactions();
  stable.leader.back().last_stable = 4;
  const checkers::Finding overdue{.anomaly = std::string(checkers::anomaly::transaction_overdue)};
  CHECK(transaction_timeline(stable, recorder.history(), overdue, Time(8s)).batches.empty());
}

TEST_CASE("cycle: a long transaction lists the operations at the ends of its edges") {
  checkers::CycleNode node{.entered_at = 50, .left_at = 2};
  list_operations(node, 100, [](std::size_t index) { return "#" + std::to_string(index); });
  CHECK(node.operations == std::vector<std::string>{"#0", "#1", "#2", "47 more", "#50", "49 more"});
  CHECK(node.entered_at == 4U);
  CHECK(node.left_at == 2U);
}

TEST_CASE("cycle: the middle of a long cycle is collapsed into one node") {
  const auto node_at = [](std::size_t index) {
    return checkers::CycleNode{.name = std::to_string(index)};
  };
  CHECK(checkers::list_cycle(13, node_at).at(9).name == "9");
  const std::vector<checkers::CycleNode> nodes = checkers::list_cycle(1000, node_at);
  REQUIRE(nodes.size() == 13);
  CHECK(nodes[9].name == "988 more transactions");
  CHECK(nodes[10].name == "997");
}

TEST_CASE(
    "page: a long run keeps the messages near a fault, even if the fault is not in the causal "
    "chain") {
  Diagram diagram{.end = Time(10s), .faults = {{"kill", "a", Time(3s), Time(4s)}}};
  for (int i = 0; i < 10'000; ++i)
    diagram.messages.push_back(
        {"a",
         "b",
         Time(1ms * i),
         {},
         {.gist = "at " + std::to_string(i), .text = std::string(1000, 'x')}});
  const std::string page = render_report({}, diagram);
  CHECK(page.find("at 3100") != std::string::npos);
  CHECK(page.find("at 9900") != std::string::npos);
  CHECK(page.find("at 6000") == std::string::npos);
}

TEST_CASE("plots: a one-second outage after a fault is visible in a ten-minute run") {
  Diagram diagram;
  std::vector<Operation> writes;
  for (Duration at{}; at < 600s; at += 100ms) {
    if (at < 301s || at > 302s)
      writes.push_back({.lane = "writer", .begin = Time(at), .end = Time(at), .writes = true});
  }
  set_operations(diagram, std::move(writes), {});
  const std::vector<Plot> plots = client_plots(diagram, std::vector{Time(301s)});
  CHECK(plots.at(0).rows.at(301).values[0] == 0);
  // The steps near the fault are as wide as all others, so they show the same rate.
  CHECK(plots.at(0).rows.at(300).values[0] == 10);
  CHECK(plots.at(0).rows.at(100).values[0] == 10);
}

}  // namespace
}  // namespace faultline::reports
