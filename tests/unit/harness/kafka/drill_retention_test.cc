// Tests which deletions `faultline verify` puts down to retention.
#include <array>
#include <string>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "harness/systems/kafka/verify/retention.h"

namespace faultline::harness::verify {
namespace {

constexpr std::int64_t records_of_drill = 20;
constexpr std::size_t bytes_of_drill_record = 6000;

// Record i is written at i seconds. The final read is at 20 s, and begins at `log_start`.
checkers::Verdict verdict_on_trimmed_log(std::int64_t log_start,
                                         std::vector<TopicSettings> settings) {
  checkers::HistoryRecorder recorder;
  const checkers::PartitionIndex partition = recorder.partition({"t-0", TopicPartition{"t", 0}});
  std::vector<checkers::LogRecord> kept;
  for (std::int64_t offset = 0; offset < records_of_drill; ++offset) {
    const std::array record{checkers::LogRecord{partition, offset, offset + 1}};
    const Time now(offset * 1s);
    recorder.complete_send(recorder.invoke_send(0, now, record), now, checkers::Outcome::ok,
                           std::array{offset});
    if (offset >= log_start) kept.push_back(record.front());
  }
  const Time end(records_of_drill * 1s);
  const checkers::OperationId read = recorder.invoke_poll(1, end, /*final_read=*/true);
  recorder.complete_poll(read, end, checkers::Outcome::ok, kept);
  recorder.set_exact_end(read, partition, records_of_drill);

  checkers::LogHistory history = std::move(recorder).take();
  checkers::LogPromises promises = checkers::LogPromises::idempotent();
  promise_retention({{partition, log_start, std::move(settings)}}, bytes_of_drill_record, history,
                    promises);
  return checkers::check_run_log(history, promises);
}

bool is_put_down_to_retention(std::int64_t log_start, std::vector<TopicSettings> settings) {
  const checkers::Verdict verdict = verdict_on_trimmed_log(log_start, std::move(settings));
  const bool is_valid = verdict.outcome == checkers::Verdict::Outcome::valid;
  CHECK(verdict.impact.any() != is_valid);
  return is_valid;
}

TEST_CASE("verify: a deleted record is lost unless it was older than retention.ms") {
  RandomStream random = RandomSource(1).stream("drill retention");
  for (int i = 0; i < 100; ++i) {
    const std::int64_t log_start = random.between(1, records_of_drill - 1);
    const std::int64_t retention_ms = (random.between(0, records_of_drill) * 1000) + 500;
    const std::int64_t age_of_last_deleted_ms = (records_of_drill - log_start + 1) * 1000;
    CAPTURE(log_start, retention_ms);
    CHECK(is_put_down_to_retention(log_start, {{{"retention.ms", std::to_string(retention_ms)}}}) ==
          (age_of_last_deleted_ms > retention_ms));
  }
}

TEST_CASE("verify: a deleted record is lost unless retention.bytes have followed it") {
  const TopicSettings five_records{{"retention.bytes", std::to_string(5 * bytes_of_drill_record)}};
  CHECK(is_put_down_to_retention(15, {five_records}));
  CHECK_FALSE(is_put_down_to_retention(17, {five_records}));
}

TEST_CASE("verify: without a known limit of retention, a deleted record is lost") {
  const TopicSettings unlimited{{"retention.ms", "-1"}, {"retention.bytes", "-1"}};
  const TopicSettings brief{{"retention.ms", "1"}};
  const TopicSettings compacted{{"retention.ms", "1"}, {"cleanup.policy", "compact"}};
  CHECK_FALSE(is_put_down_to_retention(5, {}));
  CHECK_FALSE(is_put_down_to_retention(5, {unlimited}));
  CHECK_FALSE(is_put_down_to_retention(5, {compacted}));
  CHECK(is_put_down_to_retention(5, {unlimited, brief}));
}

}  // namespace
}  // namespace faultline::harness::verify
