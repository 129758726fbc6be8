#include <array>
#include <nlohmann/json.hpp>

#include "catch2.h"
#include "checkers/log/check_log.h"
#include "reports/finding.h"
#include "reports/json.h"
#include "reports/spacetime.h"
#include "reports/text.h"
#include "reports/timeline.h"

using namespace faultline;
using namespace faultline::reports;
using checkers::HistoryRecorder;
using checkers::LogHistory;
using checkers::LogRecord;
using checkers::no_offset;
using checkers::OperationId;
using checkers::PartitionIndex;

namespace {

// Returns a history with a lost write. Two sends are acknowledged, but after a crash a poll sees
// only the second.
LogHistory lost_write() {
  HistoryRecorder recorder;
  const PartitionIndex partition = recorder.partition("t-0");
  for (std::int64_t i = 0; i < 2; ++i) {
    const LogRecord record{partition, no_offset, 10 + i};
    const OperationId id = recorder.invoke_send(1, Time(i * 10ms + 1ms), std::span(&record, 1));
    recorder.complete_send(id, Time(i * 10ms + 2ms), checkers::Outcome::ok, std::span(&i, 1));
  }
  recorder.add_fault({"crash", "node \"0\"", Time(5ms), Time(8ms)});
  recorder.add_fault({"crash", "node \"0\"", Time(90ms), Time(90ms)});
  const OperationId poll = recorder.invoke_poll(2, Time(20ms));
  const LogRecord seen{partition, 1, 11};
  recorder.complete_poll(poll, Time(21ms), checkers::Outcome::ok, std::span(&seen, 1));
  const OperationId other = recorder.invoke_poll(3, Time(20ms));
  recorder.complete_poll(other, Time(30ms), checkers::Outcome::ok, {});
  recorder.invoke_poll(4, Time(40ms));
  recorder.names().processes = {{1, "writer"}, {2, "reader"}};
  recorder.names().senders = {{10, "writer"}};
  return std::move(recorder).take();
}

}  // namespace

TEST_CASE("reports: the text lists each finding with its witness, and describes what was tested") {
  const LogHistory history = lost_write();
  const checkers::Verdict verdict = check_run_log(history);
  CHECK(findings_text(verdict, &history) ==
        "  lost-write: value writer#0 of t-0, acknowledged at offset 0 by op 0 (writer) at "
        "0.002000 s, was\n"
        "    never returned by any read, although op 2 (reader) read on to offset 1 of that "
        "partition\n"
        "      rule: an acknowledged record stays in the log until retention deletes it (Jepsen's "
        "workload\n"
        "        kafka; Kafka documentation, acks)\n"
        "      op 0, writer: send t-0@0=writer#0: ok, 0.001000 s to 0.002000 s\n"
        "      op 2, reader: poll t-0@1=writer#1: ok, 0.020000 s to 0.021000 s\n");
  CHECK(rows_text(vacuity_rows(verdict.vacuity, {})) ==
        "  operations    5 (2 sends, 3 polls): 4 ok, 0 failed, 1 indefinite (20.0 %)\n"
        "  acknowledged  2 records, 1 of them read (50.0 %)\n"
        "  read          1 record in 2 polls\n"
        "  faults        2, 0 of them during an operation\n"
        "  end not read  t-0\n");
}

TEST_CASE(
    "reports: each rule shows one finding and a count of the rest, and allowed findings are "
    "marked") {
  checkers::Verdict verdict;
  verdict.counts = {{"lost-write", true, 5}, {"duplicate", false, 1}};
  verdict.findings = {{"lost-write", true, "t-0", {}, "gone"},
                      {"lost-write", true, "t-0", {}, "gone as well"},
                      {"duplicate", false, "t-0", {}, "twice"}};
  CHECK(findings_text(verdict, nullptr) ==
        "  lost-write: gone\n"
        "      rule: an acknowledged record stays in the log until retention deletes it (Jepsen's "
        "workload\n"
        "        kafka; Kafka documentation, acks)\n"
        "      and 4 more like it\n"
        "  duplicate (allowed): twice\n"
        "      rule: a record that was sent once is in the log once (Jepsen's workload kafka; "
        "KIP-98)\n");
}

TEST_CASE("reports: the JSON parses and holds what the text says") {
  const LogHistory history = lost_write();
  const auto json = verdict_json(check_run_log(history), &history);
  CHECK(json["verdict"] == "invalid");
  CHECK(json["anomalies"][0]["anomaly"] == "lost-write");
  CHECK(json["anomalies"][0]["count"] == 1);
  CHECK(json["tested"]["acknowledged"] == 2);
  const auto bare = verdict_json(check_run_log(history), nullptr);
  CHECK(bare["findings"][0]["operations"] ==
        nlohmann::ordered_json::array({{{"op", 0}}, {{"op", 2}}}));
}

TEST_CASE(
    "reports: a finding's JSON contains its rule, its subject, and the items that its sentence "
    "mentions") {
  LogHistory history = lost_write();
  history.topic_partitions = {{PartitionIndex(0), {"t", 0}}};
  const auto lost = finding_json(check_run_log(history).findings.at(0), &history);
  CHECK(lost["anomaly"] == "lost-write");
  CHECK(lost["failure"] == true);
  CHECK(lost["severity"] == "safety");
  CHECK(lost["rule"] == "an acknowledged record stays in the log until retention deletes it");
  CHECK(lost["source"] == "Jepsen's workload kafka; Kafka documentation, acks");
  CHECK(lost["subject"] == "t-0");
  CHECK(lost["topic"] == "t");
  CHECK(lost["partition"] == 0);
  CHECK(lost["offsets"] == nlohmann::ordered_json::array({0, 1}));
  CHECK(lost["values"] == nlohmann::ordered_json::array({"writer#0"}));
  CHECK(lost["nodes"].empty());
  CHECK(lost["operations"][1]["op"] == 2);
  CHECK(lost["operations"][1]["client"] == "reader");
  CHECK(lost["operations"][1]["text"] ==
        "op 2, reader: poll t-0@1=writer#1: ok, 0.020000 s to 0.021000 s");
  CHECK_FALSE(lost.contains("seen_ns"));

  history.names.nodes = {{2, "broker-2"}};
  const checkers::Finding inside{
      .anomaly = "watermark-went-back",
      .subject = TopicPartition{"t", 0},
      .sentence =
          checkers::say("the high watermark of {} went from {} to {}", checkers::part::Node{2},
                        checkers::part::Offset{5}, checkers::part::Offset{3}),
      .seen = checkers::Sighting{Time(2ms), Time(9ms)}};
  const auto seen = finding_json(inside, &history);
  CHECK(seen["text"] == "at 0.009000 s, the high watermark of broker-2 went from 5 to 3");
  CHECK(seen["seen_ns"] == 9'000'000);
  CHECK(seen["nodes"] == nlohmann::ordered_json::array({"broker-2"}));
  CHECK(seen["offsets"] == nlohmann::ordered_json::array({5, 3}));

  const checkers::Finding epochs{.anomaly = "epoch-went-back",
                                 .sentence = checkers::say("the epoch went from {} to {}", 7, 6)};
  CHECK(finding_json(epochs, &history)["numbers"] == nlohmann::ordered_json::array({7, 6}));
}

TEST_CASE(
    "reports: the timeline marks the witness and shows the faults and operations around it, and "
    "only these") {
  const LogHistory history = lost_write();
  const checkers::Verdict verdict = check_run_log(history);
  CHECK(timeline_text(history, verdict.findings[0]) ==
        "    0.001000 s  > op 0, writer: send t-0@0=writer#0: ok, 0.001000 s to 0.002000 s\n"
        "    0.005000 s  ! crash of node \"0\", until 0.008000 s\n"
        "    0.011000 s    op 1, writer: send t-0@1=writer#1: ok, 0.011000 s to 0.012000 s\n"
        "    0.020000 s  > op 2, reader: poll t-0@1=writer#1: ok, 0.020000 s to 0.021000 s\n"
        "    0.020000 s    op 3, process 3: poll nothing: ok, 0.020000 s to 0.030000 s\n");
  CHECK(timeline_text(history, verdict.findings[0], {}, {.max_operations = 1, .max_faults = 0}) ==
        "    0.001000 s  > op 0, writer: send t-0@0=writer#0: ok, 0.001000 s to 0.002000 s\n"
        "    0.020000 s  > op 2, reader: poll t-0@1=writer#1: ok, 0.020000 s to 0.021000 s\n"
        "           ...  1 more faults in between\n");
}

TEST_CASE(
    "reports: for a finding without a witness, the timeline shows the system's events up to its "
    "detection") {
  const LogHistory history = lost_write();
  using Role = checkers::RunEvent::Role;
  const std::vector<checkers::RunEvent> events{
      {.node = "broker-1", .text = "starts", .at = Time(1ms)},
      {.node = "broker-1",
       .text = "partition.leads partition=t-0",
       .subjects = {"t-0"},
       .at = Time(3ms)},
      {.node = "broker-1",
       .text = "partition.leads partition=u-0",
       .subjects = {"u-0"},
       .at = Time(4ms)},
      {.node = "node 0", .text = "crash", .role = Role::fault, .at = Time(5ms)},
      {.text = "the workload is over", .role = Role::phase, .at = Time(6ms)},
      {.node = "broker-2", .text = "fails", .at = Time(7ms)},
      {.node = "broker-2", .text = "fails", .at = Time(8ms)},
      {.node = "broker-2", .text = "starts", .at = Time(10ms)},
  };
  checkers::Finding finding{.anomaly = "watermark-went-back",
                            .subject = "t-0",
                            .sentence = "from 5 to 3",
                            .seen = checkers::Sighting{Time(2ms), Time(9ms)}};
  CHECK(timeline_text(history, finding, events) ==
        "    0.003000 s    broker-1: partition.leads partition=t-0\n"
        "    0.005000 s  ! crash of node \"0\", until 0.008000 s\n"
        "    0.006000 s    --- the workload is over ---\n"
        "    0.007000 s    broker-2: fails (2 times)\n"
        "    0.009000 s  > watermark-went-back: from 5 to 3\n");
  const std::string picture = spacetime_dot(history, finding, events);
  CHECK(picture.find("\"event2\" [label=\"fails\"") != std::string::npos);
  CHECK(picture.find("\"finding\" [label=\"watermark-went-back\"") != std::string::npos);
  // If the finding has no time, the timeline covers the whole run, and omits the middle if it is
  // too long.
  finding.seen.reset();
  CHECK(timeline_text(history, finding, events, {.max_faults = 0, .max_events = 2}) ==
        "    0.001000 s    broker-1: starts\n"
        "    0.010000 s    broker-2: starts\n"
        "           ...  2 more faults in between\n"
        "           ...  3 more events in between\n");
}

TEST_CASE("reports: the picture has a lane per client and per fault's target, and escapes names") {
  const LogHistory history = lost_write();
  const std::string dot = spacetime_dot(history, check_run_log(history).findings[0]);
  CHECK(dot.starts_with("digraph spacetime {\n"));
  CHECK(dot.ends_with("}\n"));
  for (const char* part : {"label=\"writer\"", "label=\"reader\"", "label=\"node \\\"0\\\"\"",
                           "\"op0\" [label=\"op 0: send t-0@0=writer#0:\\nok\"",
                           "\"fault0\" [label=\"crash\"", "label=\"0.005000 s\""}) {
    INFO(part);
    CHECK(dot.find(part) != std::string::npos);
  }
  CHECK(dot.find("fault1") == std::string::npos);
  CHECK(dot.find("op4") == std::string::npos);
}
