// Tests known bugs from other systems. The same steps leave the log correct without the bug, and
// fail with the bug.

#include "broker/catalog/bugs.h"
#include "catch2.h"
#include "log_fixture.h"
#include "producer_batches.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

struct KnownBugFixture : LogFixture {
  /// Whether the bug is armed in this run.
  bool wrong = false;
  std::optional<ArmedBugs> armed;

  void show(const Bug& known) {
    wrong = GENERATE(false, true);
    if (wrong) armed.emplace(std::vector{&known});
  }
  /// Returns the log end after a power loss, or -1 if recovery rejects the log.
  std::int64_t left_after_power_loss() { return reopen_after_power_loss() ? log->log_end() : -1; }
};

}  // namespace

TEST_CASE_METHOD(
    KnownBugFixture,
    "known bug: kafka-7866, after an append that failed its offset is given twice in the file") {
  show(bugs::kafka_7866);
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  disk.fail_next(DiskCall::sync, Errc::no_space);
  CHECK(append_stable(make_batch()).error() == Errc::no_space);
  REQUIRE(append_stable(make_batch()).has_value());
  CHECK(log->log_end() == 2);
  crash();
  // The file is complete and synced, so recovery truncates it only if it cannot be read to its end.
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK((report.cut_bytes != 0) == wrong);
}

TEST_CASE_METHOD(
    KnownBugFixture,
    "known bug: kafka-10778, a log whose sync failed goes on, and acknowledges what is not there") {
  show(bugs::kafka_10778);
  disk.drops_after_failed_sync = true;
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  disk.fail_next(DiskCall::sync, Errc::io_error);
  in_fiber([&] { CHECK(append(make_batch()).has_value()); });
  CHECK(append_stable(make_batch()).has_value() == wrong);
  CHECK(log->durable_end() == (wrong ? 3 : 1));
  CHECK(left_after_power_loss() == 1);
}

TEST_CASE_METHOD(KnownBugFixture,
                 "known bug: kafka-16541, an epoch without a batch is forgotten in a power cut") {
  show(bugs::kafka_16541);
  REQUIRE(lead(3).has_value());
  REQUIRE(append_stable(make_batch(), 3).has_value());
  in_fiber([&] { REQUIRE(log->begin_epoch(5).has_value()); });
  REQUIRE(reopen_after_power_loss().has_value());
  // The leader of epoch 5 has told followers where it began.
  CHECK((log->latest_epoch() == 5) != wrong);
}

TEST_CASE_METHOD(
    KnownBugFixture,
    "known bug: kafka-10101, what recovery found in the page cache is lost in the next power cut") {
  show(bugs::kafka_10101);
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  disk.syncs_pass.reset();
  in_fiber([&] { REQUIRE(append(make_batch()).has_value()); });
  crash();  // Only the process crashes, so the page cache survives.
  disk.syncs_pass.set();
  REQUIRE(open(LogOpen::existing).has_value());
  REQUIRE(log->durable_end() == 2);
  CHECK(left_after_power_loss() == (wrong ? -1 : 2));
}

TEST_CASE_METHOD(
    KnownBugFixture,
    "known bug: fsync-trap, a sync that is tried again succeeds, and the data is gone") {
  show(bugs::fsync_trap);
  disk.drops_after_failed_sync = true;
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  disk.fail_next(DiskCall::sync, Errc::io_error);
  CHECK(append_stable(make_batch()).has_value() == wrong);
  CHECK(log->durable_end() == (wrong ? 2 : 1));
  CHECK(left_after_power_loss() == 1);
}

TEST_CASE_METHOD(KnownBugFixture,
                 "known bug: sync-credited-with-later-writes, what was written during a sync is "
                 "acknowledged with it") {
  show(bugs::sync_credited_with_later_writes);
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  disk.syncs_pass.reset();
  in_fiber([&] { REQUIRE(append(make_batch()).has_value()); });  // This starts a slow sync.
  in_fiber([&] { REQUIRE(append(make_batch()).has_value()); });
  CHECK(log->written_end() == 3);
  disk.syncs_left = 1;  // The second sync never ends.
  disk.syncs_pass.set();
  settle();
  CHECK(log->durable_end() == (wrong ? 3 : 2));
  CHECK(log->check_invariants().has_value() == wrong);
  crash();
  disk.syncs_pass.set();
  disk.lose_power();
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 2);
}

TEST_CASE_METHOD(KnownBugFixture,
                 "known bug: kafka-6683, a batch that was refused is remembered as appended") {
  show(bugs::kafka_6683);
  config.max_message_bytes = 100;
  REQUIRE(open().has_value());
  const Slice small = producer_batch(7, 0, 0);
  REQUIRE(append_stable(small).has_value());
  Slice large = make_batch(2, 200);
  number(large, 7, 0, 2);
  CHECK(append_stable(large).error() == Errc::too_large);
  const replication::ProducerVerdict retried = log->producers().check(retry_of(7, 0, 2));
  CHECK(std::holds_alternative<replication::DuplicateBatch>(retried) == wrong);
  CHECK(log->check_invariants().has_value() == wrong);
}
