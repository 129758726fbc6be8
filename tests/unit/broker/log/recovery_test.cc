// Tests how opening a log recovers the bytes that a crash has left.

#include "log_fixture.h"

#include "broker/protocol/batch_builder.h"
#include "catch2.h"

using namespace faultline;
using namespace faultline::testing;

namespace {}

TEST_CASE_METHOD(LogFixture, "recovery: what was stable before a power cut is there after it") {
  REQUIRE(open().has_value());
  for (int i = 0; i < 5; ++i) REQUIRE(append_stable(make_batch(2)).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.verdict == RecoveryReport::Verdict::recovered);
  CHECK(report.checked_bytes == 5 * 81);
  CHECK(log->log_end() == 10);
  CHECK(log->durable_end() == 10);
  CHECK(offsets_from(0) == std::vector<std::int64_t>{0, 2, 4, 6, 8});
  REQUIRE(append_stable(make_batch()).has_value());
  CHECK(offsets_from(8) == std::vector<std::int64_t>{8, 10});
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: with the page cache alone, a power cut takes what was not synced") {
  config.flush_messages = 1000;
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == 0);
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: what was acknowledged from the page cache may be missing, whatever the "
                 "settings are by then") {
  config.flush_messages = GENERATE(1, 1000);
  const bool may_lack_something = config.flush_messages > 1;
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  LogConfig strict = config;
  strict.flush_messages = 1;
  SECTION("after a crash") {
    config = strict;
    REQUIRE(reopen_after_power_loss().has_value());
    CHECK(report.damaged == may_lack_something);
    // Each recovery reports the damage again until the cluster has learned of it.
    REQUIRE(reopen_after_power_loss().has_value());
    CHECK(report.damaged == may_lack_something);
    in_fiber([&] {
      REQUIRE(log->configure(strict).has_value());
      REQUIRE(log->forget_damage().has_value());
    });
    REQUIRE(reopen_after_power_loss().has_value());
    CHECK_FALSE(report.damaged);
  }
  SECTION("but not once everything is synced, as the new settings want it") {
    in_fiber([&] { REQUIRE(log->configure(strict).has_value()); });
    REQUIRE(reopen_after_power_loss().has_value());
    CHECK_FALSE(report.damaged);
    CHECK(log->log_end() == 1);
  }
  SECTION("nor after it was closed") {
    in_fiber([&] { REQUIRE(log->close().has_value()); });
    REQUIRE(reopen_after_power_loss().has_value());
    CHECK_FALSE(report.damaged);
    CHECK(log->log_end() == 1);
  }
}

TEST_CASE_METHOD(LogFixture, "recovery: a log that was closed is not checked again") {
  config.segment_bytes = 200;
  REQUIRE(open().has_value());
  for (int i = 0; i < 5; ++i) REQUIRE(append_stable(make_batch()).has_value());
  in_fiber([&] { REQUIRE(log->close().has_value()); });
  CHECK(append(make_batch()).error() == Errc::closed);
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.verdict == RecoveryReport::Verdict::clean);
  CHECK(report.checked_bytes == 0);
  CHECK(log->log_end() == 5);
  CHECK(log->segment_count() == 3);
  CHECK(offsets_from(0).size() == 5);
  // A later append invalidates the clean-shutdown marker.
  REQUIRE(append_stable(make_batch()).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.verdict == RecoveryReport::Verdict::recovered);
  CHECK(log->log_end() == 6);
}

// A process may have appended and cut that off again, without a sync. No checkpoint shows that.
TEST_CASE_METHOD(LogFixture, "recovery: the last segment of a closed log is synced all the same") {
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  in_fiber([&] { REQUIRE(log->close().has_value()); });
  crash();
  int syncs = 0;
  disk.before_call = [&](DiskCall call) {
    syncs += call == DiskCall::sync ? 1 : 0;
    return Result<>();
  };
  REQUIRE(open(LogOpen::existing).has_value());
  disk.before_call = nullptr;
  CHECK(report.verdict == RecoveryReport::Verdict::clean);
  CHECK(syncs == 1);
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: the name of a segment that a killed process had just made is not taken "
                 "for durable") {
  REQUIRE(open().has_value());
  for (int i = 0; i < 2; ++i) REQUIRE(append_stable(make_batch()).has_value());
  in_fiber([&] { REQUIRE(log->close().has_value()); });
  crash();
  in_fiber([&] {
    REQUIRE(disk.open("t-0/00000000000000000002.log", OpenMode::create, no_deadline).has_value());
  });
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(report.verdict == RecoveryReport::Verdict::clean);
  REQUIRE(append_stable(make_batch()).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == 3);
}

TEST_CASE_METHOD(
    LogFixture,
    "recovery: an empty segment in the middle, which nothing was lost from, is removed") {
  config.segment_bytes = 200;
  REQUIRE(open().has_value());
  for (int i = 0; i < 6; ++i) REQUIRE(append_stable(make_batch()).has_value());
  crash();
  in_fiber([&] {
    REQUIRE(disk.open("t-0/00000000000000000001.log", OpenMode::create, no_deadline).has_value());
  });
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 6);
  CHECK_FALSE(disk.exists("t-0/00000000000000000001.log"));
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: a torn tail is cut at the last whole batch, wherever it is torn") {
  REQUIRE(open().has_value());
  // Use a current timestamp, because an old segment would be closed at the next start.
  const std::int64_t today = to_unix_ms(clock.wall_now());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch(1, 20, today)).has_value());
  crash();
  std::vector<std::uint8_t>& bytes = disk.bytes_of(first_segment);
  const std::vector<std::uint8_t> whole = bytes;
  REQUIRE(whole.size() == 3 * 81);
  for (std::size_t length = 0; length <= whole.size(); ++length) {
    bytes.assign(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(length));
    // Skip the case of a single zero byte, which is how a complete batch usually ends.
    const bool has_zeros = length % 2 == 0 && length % 81 != 80;
    if (has_zeros) bytes.resize(whole.size() + 50);  // lost pages read as zeros
    REQUIRE(open(LogOpen::existing).has_value());
    // Recovery writes a checkpoint that marks the remaining bytes as durable, so the log must not
    // shrink afterwards.
    CHECK(log->log_end() == static_cast<std::int64_t>(length / 81));
    CHECK(bytes.size() == length / 81 * 81);
    CHECK((report.verdict == RecoveryReport::Verdict::torn_tail) ==
          (length % 81 != 0 || has_zeros));
    REQUIRE(append_stable(make_batch(1, 20, today)).has_value());
    CHECK(offsets_from(0).size() == length / 81 + 1);
    crash();
    bytes = whole;
    disk.bytes_of("t-0/log-checkpoint").clear();
    const Slice start = LogCheckpoint{}.encode();
    disk.bytes_of("t-0/log-checkpoint").assign(start.data(), start.data() + start.size());
  }
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: a batch that was written whole and has a wrong checksum is damaged, "
                 "also the last one") {
  REQUIRE(open().has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch()).has_value());
  crash();
  disk.bytes_of(first_segment)[GENERATE(as<std::size_t>(), 1, 2) * 81 + 70] ^= 1;
  const std::vector<std::uint8_t> damaged = disk.bytes_of(first_segment);
  CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  CHECK(disk.bytes_of(first_segment) == damaged);
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: an end that looks torn is damage if the log is known to have had it") {
  REQUIRE(open().has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch()).has_value());
  crash();
  std::vector<std::uint8_t>& bytes = disk.bytes_of(first_segment);
  SECTION("zeros") { std::fill(bytes.begin() + 2 * 81, bytes.end(), 0); }
  SECTION("a length that reaches beyond the file") { bytes[2 * 81 + 9] ^= 1; }
  SECTION("a file that ends before the batch") { bytes.resize(std::size_t{2} * 81); }
  known = DurableExtent{.end = 3};
  CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  known = DurableExtent{.end = 2};
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 2);
}

TEST_CASE_METHOD(
    LogFixture,
    "recovery: a damaged checkpoint is made again from the extent, and the log counts as damaged") {
  REQUIRE(open().has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch()).has_value());
  crash();
  disk.bytes_of("t-0/log-checkpoint")[30] ^= 1;
  known = DurableExtent{.log_start = 1, .end = 3};
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(report.damaged);
  known.reset();
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(offsets_from(log->log_start()) == std::vector<std::int64_t>{1, 2});
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: that an end was torn is on the disk before the cut, of which nothing "
                 "can be seen afterwards") {
  REQUIRE(open().has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch()).has_value());
  crash();
  disk.bytes_of(first_segment).resize(200);
  disk.settle();
  disk.fail_next(DiskCall::sync_dir, Errc::io_error);
  REQUIRE(open(LogOpen::existing).has_error());
  disk.lose_power();
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(report.torn);
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.torn);
  in_fiber([&] { REQUIRE(log->forget_damage().has_value()); });
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK_FALSE(report.torn);
}

TEST_CASE_METHOD(
    LogFixture, "recovery: damage below the recovery point refuses the log instead of cutting it") {
  config.segment_bytes = 200;
  REQUIRE(open().has_value());
  for (int i = 0; i < 5; ++i) REQUIRE(append_stable(make_batch()).has_value());
  in_fiber([&] { REQUIRE(log->write_checkpoint().has_value()); });
  crash();
  SECTION("a header that is gone, and that no summary covers") {
    REQUIRE(disk.remove(summary_path_of(first_segment), no_deadline).has_value());
    disk.bytes_of(first_segment)[16] = 0;
    CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  }
  SECTION("a file that is shorter") {
    disk.bytes_of("t-0/00000000000000000004.log").resize(40);
    CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  }
  SECTION("a file in the middle that is missing") {
    REQUIRE(disk.remove("t-0/00000000000000000002.log", no_deadline).has_value());
    CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  }
  SECTION("the first file that is missing") {
    REQUIRE(disk.remove(first_segment, no_deadline).has_value());
    CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  }
  SECTION("the checkpoint itself") {
    disk.bytes_of("t-0/log-checkpoint")[30] ^= 1;
    CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  }
  SECTION("no checkpoint") {
    REQUIRE(disk.remove("t-0/log-checkpoint", no_deadline).has_value());
    CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  }
  CHECK(report.verdict == RecoveryReport::Verdict::corrupt);
  CHECK(report.detail != "");
}

TEST_CASE_METHOD(
    LogFixture,
    "recovery: an old batch with a good checksum after newer ones is not taken for the log's") {
  REQUIRE(open().has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch(), 1).has_value());
  crash();
  std::vector<std::uint8_t>& bytes = disk.bytes_of(first_segment);
  const Slice stray = make_batch();
  SECTION("its offset does not follow") { protocol::BatchView::parse(stray)->stamp(2, 1); }
  SECTION("its epoch is older") { protocol::BatchView::parse(stray)->stamp(3, 0); }
  bytes.insert(bytes.end(), stray.data(), stray.data() + stray.size());
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(report.verdict == RecoveryReport::Verdict::torn_tail);
  CHECK(log->log_end() == 3);
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: segments after the cut, temporary files and removed segments that came "
                 "back are cleared away") {
  config.segment_bytes = 200;
  REQUIRE(open().has_value());
  for (int i = 0; i < 6; ++i) REQUIRE(append_stable(make_batch()).has_value());
  const std::vector<std::uint8_t> old_first = disk.bytes_of(first_segment);
  in_fiber([&] { REQUIRE(log->delete_records_before(2, 6).has_value()); });
  CHECK_FALSE(disk.exists(first_segment));
  crash();
  in_fiber([&] {
    for (const char* name : {"t-0/00000000000000000000.log", "t-0/00000000000000000009.log",
                             "t-0/log-checkpoint.tmp"}) {
      REQUIRE(disk.open(name, OpenMode::create, no_deadline).has_value());
    }
  });
  disk.bytes_of(first_segment) = old_first;
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_start() == 2);
  CHECK(log->log_end() == 6);
  CHECK(disk.paths() ==
        std::vector<std::string>{
            "t-0/00000000000000000002.log", summary_path_of("t-0/00000000000000000002.log"),
            "t-0/00000000000000000004.log", summary_path_of("t-0/00000000000000000004.log"),
            "t-0/leader-epoch-checkpoint", "t-0/log-checkpoint"});
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: kept bytes above the recovery point are written and synced again") {
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  disk.fail_next(DiskCall::sync, Errc::io_error);
  CHECK(append_stable(make_batch()).error() == Errc::io_error);
  crash();  // Only the process dies, so the page cache still has the second batch.
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 2);
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == 2);
}

TEST_CASE_METHOD(
    LogFixture,
    "recovery: epochs come back from the batches, and from the checkpoint those without a batch") {
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch(), 1).has_value());
  REQUIRE(append_stable(make_batch(), 3).has_value());
  in_fiber([&] { REQUIRE(log->begin_epoch(5).has_value()); });
  const std::vector<EpochStart> epochs{{1, 0}, {3, 1}, {5, 2}};
  CHECK(log->epoch_starts() == epochs);
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->epoch_starts() == epochs);
  disk.bytes_of("t-0/leader-epoch-checkpoint").clear();
  crash();
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->epoch_starts() == std::vector<EpochStart>{{1, 0}, {3, 1}});
}

namespace {
// The lowest byte of a batch's leader epoch, which no checksum covers.
constexpr std::size_t epoch_byte = 15;
constexpr std::size_t base_offset_byte = 7;  // The lowest byte of the base offset.
constexpr std::size_t one_batch_bytes = 81;  // The size of a default make_batch().
}  // namespace

TEST_CASE_METHOD(
    LogFixture,
    "recovery: a batch is believed its leader epoch only as far as the epoch file has it") {
  REQUIRE(lead(2).has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch(), 2).has_value());
  SECTION("above the recovery point the log ends before it") {
    crash();
    disk.bytes_of(first_segment)[2 * one_batch_bytes + epoch_byte] = 7;
    REQUIRE(open(LogOpen::existing).has_value());
    CHECK(report.verdict == RecoveryReport::Verdict::torn_tail);
    CHECK(log->log_end() == 2);
    CHECK(log->latest_epoch() == 2);
  }
  SECTION("below it the log is refused") {
    in_fiber([&] { REQUIRE(log->close().has_value()); });
    crash();
    disk.bytes_of(first_segment)[2 * one_batch_bytes + epoch_byte] = 7;
    CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  }
  SECTION("without the epoch file it is believed, but no leader of an older epoch opens the log") {
    crash();
    disk.bytes_of(first_segment)[2 * one_batch_bytes + epoch_byte] = 7;
    disk.bytes_of("t-0/leader-epoch-checkpoint").clear();
    CHECK(lead(3, LogOpen::existing).error() == Errc::invalid_argument);
  }
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: a follower has an epoch on the disk before the first batch of it") {
  REQUIRE(lead(2).has_value());
  Slice theirs = make_batch();
  in_fiber([&] {
    REQUIRE(protocol::BatchView::parse(theirs).has_value());
    protocol::BatchView::parse(theirs)->stamp(0, 9);
    REQUIRE(log->append_as_follower(theirs).has_value());
  });
  CHECK(log->written_end() == 1);
  crash();  // Only the process dies.
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 1);
  CHECK(log->latest_epoch() == 9);
}

TEST_CASE_METHOD(LogFixture, "log: rot in what no checksum covers is found when a batch is read") {
  config.tail_cache_bytes = 0;
  REQUIRE(lead(2).has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch(4), 2).has_value());
  SECTION("the leader epoch") {
    disk.bytes_of(first_segment)[epoch_byte] = 1;
    CHECK(read(0).error() == Errc::corrupt);
  }
  SECTION(
      "the base offset of the batch that is asked for, where the rotten one still holds the "
      "offset") {
    // The next read continues from this offset without a search.
    REQUIRE(read(0, {INT64_MAX, 1, true})->next_offset == 4);
    disk.bytes_of(first_segment)[one_batch_bytes + base_offset_byte] = 3;
    CHECK(read(4).error() == Errc::corrupt);
  }
}

TEST_CASE_METHOD(
    LogFixture,
    "recovery: a segment is as old as its first batch, however often the broker is started again") {
  config.segment_ms = 3'600'000;
  REQUIRE(open().has_value());
  const auto append_now = [&] {
    REQUIRE(append_stable(make_batch(1, 20, to_unix_ms(clock.wall_now()))).has_value());
  };
  append_now();
  for (int i = 0; i < 3; ++i) {
    pass(std::chrono::minutes(25));
    REQUIRE(reopen_after_power_loss().has_value());
    append_now();
    CHECK(log->segment_count() == (i < 2 ? 1 : 2));
  }
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: settings that let a live log acknowledge from the page cache are noted "
                 "before it does") {
  REQUIRE(open().has_value());
  LogConfig careless = config;
  careless.flush_messages = 1000;
  in_fiber([&] { REQUIRE(log->configure(careless).has_value()); });
  REQUIRE(append_stable(make_batch()).has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.damaged);
}

TEST_CASE_METHOD(LogFixture, "recovery: segments after a missing one are set aside, not erased") {
  config.segment_bytes = 81;
  REQUIRE(open().has_value());
  for (int i = 0; i < 3; ++i) REQUIRE(append_stable(make_batch()).has_value());
  crash();
  in_fiber([&] { REQUIRE(disk.remove("t-0/" + segment_file_name(1), no_deadline).has_value()); });

  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(log->log_end() == 1);
  REQUIRE(report.strays.size() == 1);
  CHECK(disk.bytes_of(report.strays.front()).size() == 81);
}

TEST_CASE_METHOD(LogFixture, "recovery: a new segment sets aside a file that has its name") {
  REQUIRE(open().has_value());
  in_fiber([&] {
    REQUIRE(replace_file(disk, first_segment, Slice::copy_of("restored"), no_deadline).has_value());
  });
  REQUIRE(append_stable(make_batch()).has_value());
  CHECK(disk.bytes_of("t-0/stray~" + segment_file_name(0) + "~1").size() == 8);
  CHECK(offsets_from(0) == std::vector<std::int64_t>{0});
}

TEST_CASE_METHOD(LogFixture,
                 "recovery: another replica's compaction checkpoint does not reset a whole log") {
  REQUIRE(open().has_value());
  REQUIRE(append_stable(make_batch()).has_value());
  crash();
  known = DurableExtent{.end = 1};
  in_fiber([&] {
    CompactionCheckpoint further;
    further.reach = 100;
    REQUIRE(
        replace_file(disk, "t-0/compaction-checkpoint", further.encode(), no_deadline).has_value());
  });
  CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  CHECK(verdict_text(report) == "incomplete");
  CHECK(disk.bytes_of(first_segment).size() == 81);
}

TEST_CASE_METHOD(LogFixture, "recovery: an empty directory is refused if the log should exist") {
  REQUIRE(disk.create_directory("t-0", no_deadline).has_value());
  CHECK(open(LogOpen::existing).error() == Errc::corrupt);
  CHECK(report.incomplete);
  CHECK(disk.paths().empty());
  CHECK(open(LogOpen::create).has_value());
}

TEST_CASE_METHOD(LogFixture, "recovery: a log does not open until its leftover files are removed") {
  REQUIRE(open().has_value());
  crash();
  REQUIRE(disk.open("t-0/producer-state", OpenMode::create, no_deadline).has_value());
  disk.fail_next(DiskCall::remove, Errc::io_error);
  CHECK(open(LogOpen::existing).error() == Errc::io_error);
  CHECK(open(LogOpen::existing).has_value());
}

TEST_CASE("recovery: a read that times out neither counts as damage nor erases a torn batch") {
  for (int failing = 1;; ++failing) {
    CAPTURE(failing);
    LogFixture node;
    REQUIRE(node.open().has_value());
    REQUIRE(node.append_stable(make_batch()).has_value());
    node.crash();
    node.disk.bytes_of(first_segment).resize(70);
    node.disk.reads = 0;
    node.disk.before_call = [&](DiskCall call) {
      const bool fails = call == DiskCall::read && node.disk.reads == failing;
      return fails ? Error(Errc::timed_out) : Result<>();
    };
    const Result<> opened = node.open(LogOpen::existing);
    if (node.disk.reads < failing) {
      CHECK(node.disk.bytes_of(first_segment).empty());
      break;
    }
    if (opened) {
      CHECK(node.report.strays.size() == 1);
    } else {
      CHECK(opened.error() == Errc::timed_out);
      CHECK(node.disk.bytes_of(first_segment).size() == 70);
    }
  }
}

TEST_CASE_METHOD(LogFixture, "recovery: a marker whose producer id has rotted is not skipped") {
  REQUIRE(open().has_value());
  REQUIRE(append_stable(protocol::marker_batch(7, 0, {.commit = true}, 0).bytes()).has_value());
  in_fiber([&] { REQUIRE(log->close().has_value()); });
  crash();
  disk.bytes_of(first_segment)[43] ^= 0x80;    // The producer id becomes negative.
  CHECK(open(LogOpen::existing).has_value());  // The producer file covers the marker.
  crash();
  disk.bytes_of("t-0/producer-state").clear();
  CHECK(open(LogOpen::existing).error() == Errc::corrupt);
}
