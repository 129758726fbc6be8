// Tests the impact that is computed from a history: which records count as lost, and which losses
// are failures.

#include "catch2.h"
#include "checkers/log/check_log.h"
#include "script.h"

namespace faultline::checkers {
namespace {

void send_with(Acks acks, Script& script, const std::vector<At>& records,
               Outcome outcome = Outcome::ok) {
  const OperationId id = script.begin_send(1, records);
  script.recorder().set_acks(id, acks);
  script.end_send(id, records, outcome);
}

LogPromises deleting_below(std::int64_t offset) {
  LogPromises promises;
  promises.retention.push_back({.log_start = offset, .deleted_below = offset});
  return promises;
}

TEST_CASE("loss: lost acks=1 records are counted, and are a failure unless tolerated") {
  Script script;
  send_with(Acks::leader, script, {{0, 10}, {1, 11}});  // the next leader has the first one only
  send_with(Acks::leader, script, {{2, 12}});
  send_with(Acks::leader, script, {{no_offset, 13}}, Outcome::indefinite);
  script.send(2, {1, 20});
  script.final_poll(3, {{0, 10}, {1, 20}}, 2);
  const Verdict verdict = check_run_log(script.history());
  CHECK(verdict.outcome == Verdict::Outcome::valid);
  CHECK(verdict.impact == Impact{.acks_all = {.records = 1}, .acks_1 = {.records = 3, .lost = 2}});
  CHECK(impact_text(verdict.impact) == "2 of 4 acknowledged records are lost (acks=1)");
  CHECK(verdict.vacuity.acknowledged == 4);
  CHECK(verdict.vacuity.acknowledged_read == 2);
  CHECK(verdict.vacuity.indefinite == 1);

  LogPromises strict;
  std::erase_if(strict.tolerated, is_loss);
  const Verdict failed = check_run_log(script.history(), strict);
  CHECK(failed.outcome == Verdict::Outcome::invalid);
  CHECK(failed.count(anomaly::lost_acks_1) == 2);
  CHECK(failed.counts.size() == 1);
}

TEST_CASE("loss: acks=0 records are counted separately from acknowledged records") {
  Script script;
  send_with(Acks::none, script, {{no_offset, 10}, {no_offset, 11}});
  script.send(2, {1, 20});
  script.send(2, {2, 21});
  send_with(Acks::leader, script, {{3, 30}});
  script.final_poll(3, {{0, 10}, {1, 20}}, 2);
  const Verdict verdict = check_run_log(script.history());
  CHECK(verdict.vacuity.acknowledged == 3);
  CHECK(verdict.vacuity.sent_acks_0 == 2);
  CHECK(impact_text(verdict.impact) ==
        "2 of 3 acknowledged records are lost (1 with acks=1), and 1 of 2 records sent with acks=0 "
        "is lost");
}

TEST_CASE(
    "loss: the impact counts each record once, whichever rule finds it, and also without rules") {
  Script script;
  for (std::int64_t i = 0; i < 4; ++i) script.send(1, {i, 10 + i});
  script.poll(2, {{0, 10}});
  script.final_poll(3, {{2, 12}}, 3);
  const Verdict verdict = check_run_log(script.history());
  CHECK(verdict.count(anomaly::lost_write) == 2);
  CHECK(verdict.count(anomaly::unseen) == 1);
  CHECK(impact_text(verdict.impact) == "3 of 4 acknowledged records are lost");
  CHECK(check_run_log(script.history(), {}, {}).impact == verdict.impact);
}

TEST_CASE(
    "loss: a record that may have been deleted counts as lost only if the history proves an "
    "earlier loss") {
  Script script;
  send_with(Acks::none, script, {{no_offset, 10}});
  send_with(Acks::leader, script, {{1, 11}});
  send_with(Acks::leader, script, {{2, 12}});
  script.send(2, {3, 20});
  SECTION("no consumer saw them") {
    script.final_poll(3, {{3, 20}}, 4);
    CHECK_FALSE(check_run_log(script.history(), deleting_below(3)).impact.any());
    CHECK(check_run_log(script.history()).impact.acks_1.lost == 2);
  }
  SECTION(
      "another record took an offset, and one was sent when the log had grown beyond the "
      "deletion") {
    script.send(4, {2, 40});
    send_with(Acks::none, script, {{no_offset, 13}});
    script.final_poll(3, {{3, 20}}, 4);
    const Impact impact = check_run_log(script.history(), deleting_below(3)).impact;
    CHECK(impact.acks_1 == Loss{.records = 2, .lost = 1, .unknown = 1});
    CHECK(impact.acks_0 == Loss{.records = 2, .lost = 1, .unknown = 1});
    CHECK(impact_text(impact).starts_with("at least 1 of 4 acknowledged"));
  }
}

TEST_CASE("loss: records that were read and then replaced are lost, also without a final read") {
  Script script;
  for (std::int64_t i = 0; i < 4; ++i) script.send(1, {i, 10 + i});
  script.poll(2, {{0, 10}, {1, 11}, {2, 12}, {3, 13}});
  script.send(1, {1, 20});  // The log was cut at offset 1.
  script.poll(4, {{1, 20}});
  std::uint64_t lost = 3;
  LogPromises promises;
  SECTION("the run ends here") {}
  SECTION("the log is compacted") { promises.retention.push_back({.compact = true}); }
  SECTION("retention has deleted those offsets before the final read") {
    script.final_poll(3, {}, 4);
    promises = deleting_below(4);
  }
  SECTION("a later poll still gets the last two") {
    script.poll(3, {{2, 12}, {3, 13}});
    lost = 1;
  }
  CHECK(check_run_log(script.history(), promises).impact.acks_all.lost == lost);
}

TEST_CASE("loss: a record that comes back after another one has had its offset is not lost") {
  Script script;
  script.send(1, {0, 10});
  script.send(1, {0, 20});
  script.poll(2, {{0, 10}});
  const Verdict verdict = check_run_log(script.history());
  REQUIRE(verdict.impact.acks_all == Loss{.records = 2, .lost = 1});
  CHECK(script.history().records[verdict.lost.at(0).record].value == 20);
}

TEST_CASE("loss: compaction loses a record only by removing the last one of a key") {
  Script script;
  const RecordAttributes keyed{.key = 7};
  for (const std::int64_t offset : {0, 1}) {
    const LogRecord record{script.partition(0), no_offset, 10 + offset};
    const OperationId id = script.recorder().invoke_send(1, script.tick(), std::span(&record, 1),
                                                         std::span(&keyed, 1));
    script.end_send(id, {{offset, record.value}});
  }
  const bool keeps_last = GENERATE(true, false);
  script.final_poll(2, keeps_last ? std::vector<At>{{1, 11}} : std::vector<At>(), 2);
  LogPromises promises;
  promises.retention.push_back({.compact = true});
  CHECK(check_run_log(script.history(), promises).impact.acks_all ==
        Loss{.records = 2, .lost = keeps_last ? 0u : 1u});
}

TEST_CASE("loss: a record beyond the last stable offset is gone only if a later one was read") {
  Script script;
  send_with(Acks::leader, script, {{5, 10}});
  const bool overtaken = GENERATE(true, false);
  if (overtaken) script.send(2, {0, 20});
  script.recorder().set_read_committed(
      script.final_poll(3, overtaken ? std::vector<At>{{0, 20}} : std::vector<At>(), 1));
  CHECK(check_run_log(script.history()).impact.any() == overtaken);
}

TEST_CASE(
    "loss: a final poll without a response may have consumed a record, unless the reader starts "
    "over") {
  Script script;
  send_with(Acks::leader, script, {{0, 10}});
  script.poll(2, {{0, 10}});
  script.poll(3, {}, Outcome::indefinite);
  const bool starts_over = GENERATE(true, false);
  if (starts_over) {
    const LogRecord start{script.partition(0), 0, 0};
    const OperationId id = script.recorder().invoke_positioning(
        OperationKind::assign, 3, script.tick(), std::span(&start, 1));
    script.recorder().complete(id, script.tick(), Outcome::ok);
  }
  script.final_poll(3, {}, 1);
  CHECK(check_run_log(script.history()).impact.any() == starts_over);
}

TEST_CASE("loss: acks=1 sends can meet the write bounds, but do not hide a stall of acks=all") {
  LogPromises promises;
  promises.write_bound = promises.produce_p99 = 5ms;
  Script script;
  const bool stalls = GENERATE(true, false);
  const OperationId waiting = stalls ? script.begin_send(2, {{no_offset, 99}}) : OperationId();
  for (std::int64_t i = 0; i < 5; ++i) send_with(Acks::leader, script, {{i, i}});
  send_with(Acks::none, script, {{no_offset, 50}}, Outcome::fail);
  if (stalls) script.end_send(waiting, {{5, 99}});
  const Verdict verdict = check_run_log(script.history(), promises);
  CHECK(verdict.count(anomaly::write_stall) == (stalls ? 1 : 0));
  CHECK(verdict.count(anomaly::slow_produce) == (stalls ? 1 : 0));
}

}  // namespace
}  // namespace faultline::checkers
