// Tests the log operations that only a replica needs: starting over at another offset, saving the
// high watermark, and reporting damage.

#include "catch2.h"
#include "log_fixture.h"
#include "producer_batches.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

struct ReplicaLogFixture : LogFixture {
  Result<> start_over(std::int64_t offset) {
    Result<> done;
    in_fiber([&] { done = log->start_over_at(offset); });
    return done;
  }
  /// Returns a batch of `count` records at `offset`, as written by the leader of epoch 0.
  Slice led(std::int64_t offset, std::int32_t count = 1) {
    const Slice batch = make_batch(count);
    protocol::BatchView::parse(batch)->stamp(offset, 0);
    return batch;
  }
  Result<> follow(const Slice& batches) {
    Result<> done;
    in_fiber([&] {
      const Result<AppendInfo> info = log->append_as_follower(batches);
      done = info ? log->wait_acknowledgeable(info->ticket, no_deadline) : Result<>(info.error());
    });
    return done;
  }
};

}  // namespace

TEST_CASE_METHOD(ReplicaLogFixture,
                 "log: one that starts over is empty elsewhere, durably, and goes on from there") {
  config.segment_bytes = 200;
  const std::int64_t elsewhere = GENERATE(as<std::int64_t>(), 0, 2, 1000, 5'000'000'000);
  REQUIRE(open().has_value());
  for (std::int64_t i = 0; i < 5; ++i) REQUIRE(follow(led(i)).has_value());
  log->note_high_watermark(5);
  REQUIRE(start_over(elsewhere).has_value());
  CHECK(log->log_start() == elsewhere);
  CHECK(log->log_end() == elsewhere);
  CHECK_FALSE(log->latest_epoch().has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == elsewhere);
  CHECK_FALSE(report.damaged);
  REQUIRE(follow(led(elsewhere)).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(offsets_from(elsewhere) == std::vector<std::int64_t>{elsewhere});
}

TEST_CASE_METHOD(ReplicaLogFixture,
                 "log: a power cut anywhere in a start-over leaves a log that can be opened, and "
                 "says what it lacks") {
  const bool has_checkpoint = GENERATE(false, true);  // A checkpoint of the old content.
  for (int calls = 0; calls < 14; ++calls) {
    ReplicaLogFixture attempt;
    attempt.config.segment_bytes = 200;
    REQUIRE(attempt.open().has_value());
    for (std::int64_t i = 0; i < 3; ++i) REQUIRE(attempt.follow(attempt.led(i)).has_value());
    attempt.log->note_high_watermark(3);
    if (has_checkpoint)
      attempt.in_fiber([&] { REQUIRE(attempt.log->write_checkpoint().has_value()); });
    attempt.disk.syncs_left = calls + 1;
    attempt.world.spawn_root("start over", [&] { (void)attempt.log->start_over_at(1000); });
    attempt.settle();
    attempt.disk.syncs_left.reset();
    attempt.world.cancel_all();
    attempt.settle();
    attempt.crash();
    attempt.disk.syncs_pass.set();
    attempt.disk.lose_power();
    REQUIRE(attempt.open(LogOpen::existing).has_value());
    const std::int64_t end = attempt.log->log_end();
    CHECK((end == 1000 || end <= 3));
    if (end < 3) CHECK(attempt.report.damaged);
  }
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: an empty one that starts inside of its leader's batch takes the whole batch") {
  REQUIRE(open().has_value());
  REQUIRE(start_over(3).has_value());
  CHECK(follow(led(4, 2)).has_error());
  REQUIRE(follow(led(1, 5)).has_value());
  CHECK(log->log_start() == 3);
  CHECK(log->log_end() == 6);
  CHECK(offsets_from(3) == std::vector<std::int64_t>{1});
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_start() == 3);
  CHECK(offsets_from(3) == std::vector<std::int64_t>{1});
}

namespace {

/// A log that starts at offset 3, inside a leader batch that spans offsets 1 to 5. That batch is
/// the first from producer 7.
struct InsideFixture : ReplicaLogFixture {
  InsideFixture() {
    REQUIRE(open().has_value());
    REQUIRE(start_over(3).has_value());
  }
  Result<> follow_first() {
    const Slice batch = producer_batch(7, 0, 0, 5);
    protocol::BatchView::parse(batch)->stamp(1, 0);
    return follow(batch);
  }
  bool knows_producer() const { return log->producers().entries().contains(7); }
};

}  // namespace

TEST_CASE_METHOD(InsideFixture,
                 "log: a full disk takes back the batch that the log starts inside of, and what "
                 "was known of its producer") {
  disk.fail_next(DiskCall::write, Errc::no_space);
  CHECK(follow_first().error() == Errc::no_space);
  CHECK(log->log_end() == 3);
  CHECK_FALSE(knows_producer());
  REQUIRE(follow_first().has_value());
  CHECK(log->log_end() == 6);
  CHECK(knows_producer());
}

TEST_CASE_METHOD(
    InsideFixture,
    "log: it is cut back to its start inside of a batch, and goes on with that batch or another") {
  REQUIRE(follow_first().has_value());
  in_fiber([&] {
    REQUIRE(log->write_checkpoint().has_value());
    REQUIRE(log->truncate_to(3).has_value());
  });
  CHECK(log->check_invariants().value_or("") == "");
  CHECK(log->log_end() == 3);
  CHECK_FALSE(knows_producer());
  SECTION("that batch") {
    REQUIRE(follow_first().has_value());
    REQUIRE(reopen_after_power_loss().has_value());
    CHECK(log->log_end() == 6);
    CHECK(knows_producer());
  }
  SECTION("another") {
    REQUIRE(append_stable(make_batch()).has_value());
    REQUIRE(reopen_after_power_loss().has_value());
    CHECK(offsets_from(3) == std::vector<std::int64_t>{3});
  }
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: one that is cut to its start inside of a batch goes on, whatever lay before that batch") {
  // If true, the batch has its own file, and removing the previous file fails.
  const bool own_file = GENERATE(false, true);
  const bool power_cut = GENERATE(false, true);
  const std::int64_t next = GENERATE(2, 4);  // Append the same batch or a different one.
  if (own_file) config.segment_bytes = 200;  // A segment holds two batches.
  REQUIRE(open().has_value());
  for (std::int64_t i = 0; i < 2; ++i) REQUIRE(follow(led(i)).has_value());
  REQUIRE(follow(led(2, 5)).has_value());
  // The new log start is already saved when this callback runs.
  if (own_file) log->on_progress([&] { disk.fail_next(DiskCall::rename, Errc::io_error); });
  in_fiber([&] { REQUIRE(log->delete_records_before(4, 7).has_value()); });
  log->on_progress({});
  REQUIRE(log->segment_count() == (own_file ? 2u : 1u));
  in_fiber([&] { REQUIRE(log->truncate_to(4).has_value()); });
  CHECK(log->check_invariants().value_or("") == "");
  if (power_cut) REQUIRE(reopen_after_power_loss().has_value());
  REQUIRE(log->log_end() == 4);
  REQUIRE(follow(led(next, 5)).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_start() == 4);
  CHECK(offsets_from(4) == std::vector<std::int64_t>{next});
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: where it starts is sure before anything is written, also when that fills two files") {
  config.segment_bytes = 100;  // A segment holds one batch.
  REQUIRE(open().has_value());
  Result<> started;
  disk.syncs_pass.reset();
  world.spawn_root("start over", [&] { started = log->start_over_at(1000); });
  settle();  // The new log start is about to be saved.
  // The sync fails after the new checkpoint has replaced the old checkpoint.
  disk.fail_next(DiskCall::sync_dir, Errc::no_space);
  disk.syncs_pass.set();
  settle();
  REQUIRE(started.error() == Errc::no_space);
  REQUIRE(log->log_end() == 0);
  REQUIRE(follow(concatenate(std::vector{led(0), led(1)})).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(offsets_from(0) == std::vector<std::int64_t>{0, 1});
}

TEST_CASE_METHOD(ReplicaLogFixture,
                 "log: one that retention has emptied takes a batch from before its start, and "
                 "knows the epoch in which it ended") {
  config.retention_ms = config.retention_grace_ms = 1000;
  REQUIRE(open().has_value());
  for (std::int64_t i = 0; i < 3; ++i) REQUIRE(follow(led(i)).has_value());
  pass(2s);
  in_fiber([&] { REQUIRE(log->apply_retention(3).has_value()); });
  REQUIRE(log->log_start() == 3);
  CHECK(log->latest_epoch() == 0);
  REQUIRE(follow(led(1, 5)).has_value());
  CHECK(offsets_from(3) == std::vector<std::int64_t>{1});
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: one that finds no space to note that it is to be cut stays as it is, and can try again") {
  REQUIRE(open().has_value());
  for (std::int64_t i = 0; i < 5; ++i) REQUIRE(follow(led(i)).has_value());
  in_fiber([&] {
    REQUIRE(log->write_checkpoint().has_value());
    disk.space_left = 0;
    CHECK(log->truncate_to(3).error() == Errc::no_space);
    CHECK_FALSE(log->fenced());
    CHECK(log->log_end() == 5);
    disk.space_left.reset();
    REQUIRE(log->truncate_to(3).has_value());
  });
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == 3);
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: one that is cut at its end forgets an epoch that it has led without a batch") {
  REQUIRE(open().has_value());
  REQUIRE(follow(led(0)).has_value());
  in_fiber([&] {
    REQUIRE(log->begin_epoch(4).has_value());
    REQUIRE(log->truncate_to(1).has_value());
  });
  CHECK(log->latest_epoch() == 0);
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: one that finds no space to start over stays as it is, or empty, and can try again") {
  // An empty log has no durability claim that must be withdrawn first.
  const std::int64_t before = GENERATE(0, 5);
  REQUIRE(open().has_value());
  for (std::int64_t i = 0; i < before; ++i) REQUIRE(follow(led(i)).has_value());
  in_fiber([&] { REQUIRE(log->write_checkpoint().has_value()); });
  disk.space_left = 0;
  CHECK(start_over(1000).error() == Errc::no_space);
  CHECK_FALSE(log->fenced());
  CHECK(log->log_start() == 0);
  CHECK(offsets_from(0).size() == static_cast<std::size_t>(before));
  disk.space_left.reset();
  const bool goes_on = GENERATE(false, true);
  if (goes_on) REQUIRE(follow(led(before)).has_value());
  const std::int64_t end = goes_on ? before + 1 : 1000;
  if (!goes_on) REQUIRE(start_over(1000).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == end);
}

TEST_CASE_METHOD(ReplicaLogFixture, "log: half of that batch is no damage, only an empty log") {
  REQUIRE(open().has_value());
  REQUIRE(start_over(3).has_value());
  disk.syncs_pass.reset();
  in_fiber([&] { REQUIRE(log->append_as_follower(led(1, 5)).has_value()); });
  crash();
  disk.syncs_pass.set();
  for (const std::string& path : disk.paths()) {
    if (path.ends_with(".log")) disk.bytes_of(path).resize(70);
  }
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_start() == 3);
  CHECK(log->log_end() == 3);
  CHECK_FALSE(report.damaged);
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: one that ends below its noted watermark is damaged, until the damage has been reported") {
  REQUIRE(open().has_value());
  REQUIRE(follow(led(0)).has_value());
  crash();
  const Slice noted = LogCheckpoint{.high_watermark = 1}.encode();
  disk.bytes_of("t-0/log-checkpoint").assign(noted.data(), noted.data() + noted.size());
  disk.bytes_of("t-0/00000000000000000000.log").clear();
  disk.settle();
  REQUIRE(open(LogOpen::existing).has_value());
  REQUIRE(log->log_end() == 0);
  CHECK(report.damaged);
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.damaged);
  in_fiber([&] { REQUIRE(log->forget_damage().has_value()); });
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK_FALSE(report.damaged);
}

TEST_CASE_METHOD(ReplicaLogFixture,
                 "log: that it is damaged is noted so that a power cut does not undo it") {
  REQUIRE(open().has_value());
  in_fiber([&] { REQUIRE(log->note_damage().has_value()); });
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.damaged);
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: what others were given is not taken back when the disk is full, the log fails instead") {
  const bool shared = GENERATE(false, true);
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  disk.syncs_pass.reset();
  in_fiber([&] { REQUIRE(append(make_batch()).has_value()); });
  if (shared) log->shared_up_to(log->written_end());
  disk.fail_next(DiskCall::sync, Errc::no_space);
  disk.syncs_pass.set();
  settle();
  CHECK(log->fenced() == shared);
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: an epoch that may have been noted, and was given up, does not outlive the next batch") {
  REQUIRE(open().has_value());
  REQUIRE(follow(led(0)).has_value());
  // The sync fails after the new file has replaced the old file.
  disk.fail_next(DiskCall::sync_dir, Errc::io_error);
  in_fiber([&] { CHECK(log->begin_epoch(4).has_error()); });
  REQUIRE(follow(led(1)).has_value());
  crash();
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 2);
}

TEST_CASE_METHOD(
    ReplicaLogFixture,
    "log: a recovery point that may have been noted is lowered when the log is cut below it") {
  REQUIRE(open().has_value());
  for (std::int64_t i = 0; i < 3; ++i) REQUIRE(follow(led(i)).has_value());
  disk.fail_next(DiskCall::sync_dir, Errc::io_error);
  in_fiber([&] {
    CHECK(log->write_checkpoint().has_error());
    REQUIRE(log->truncate_to(1).has_value());
  });
  crash();
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 1);
}

TEST_CASE_METHOD(ReplicaLogFixture,
                 "log: an epoch that could not be noted is noted at the next attempt") {
  REQUIRE(open().has_value());
  disk.fail_next(DiskCall::sync, Errc::no_space);
  in_fiber([&] {
    CHECK(log->begin_epoch(4).has_error());
    CHECK(log->begin_epoch(4).has_value());
  });
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->latest_epoch() == 4);
}
