// Tests in-place repair: what is written, what is refused, and what happens if the disk fails
// again.

#include "log_fixture.h"

#include "catch2.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

constexpr std::size_t batch_bytes = 81;

/// A log of six single-record batches, with index entries for batches 0 and 3. All reads go to the
/// disk.
struct RepairFixture : LogFixture {
  std::vector<std::uint8_t> good;

  RepairFixture() {
    config.tail_cache_bytes = 0;
    config.index_interval_bytes = 3 * batch_bytes;
  }

  void fill() {
    REQUIRE(lead(1).has_value());
    for (std::uint8_t i = 0; i < 6; ++i)
      REQUIRE(append_stable(make_batch(1, 20, 1000 + i, i), 1).has_value());
    good = disk.bytes_of(first_segment);
    REQUIRE(good.size() == 6 * batch_bytes);
  }
  void rot(std::int64_t offset, std::size_t byte) {
    disk.bytes_of(first_segment)[static_cast<std::size_t>(offset) * batch_bytes + byte] ^= 4;
  }
  /// Returns an intact copy of the batches from `first` up to `end`.
  Slice copy(std::size_t first, std::size_t end) const {
    return Slice::copy_of(Bytes(good).subspan(first * batch_bytes, (end - first) * batch_bytes));
  }
  Result<bool> repair(const Slice& batches) {
    Result<bool> repaired = false;
    in_fiber([&] { repaired = log->repair(batches); });
    return repaired;
  }
};

Slice operator+(const Slice& a, const Slice& b) { return concatenate(std::vector{a, b}); }

/// A batch that another leader might have written at `offset`.
Slice other_batch(std::int64_t offset, std::int32_t epoch, std::size_t body_bytes = 20) {
  const Slice batch = make_batch(1, body_bytes);
  protocol::BatchView::parse(batch)->stamp(offset, epoch);
  return batch;
}

}  // namespace

TEST_CASE_METHOD(RepairFixture,
                 "repair: a batch that has rotted is written again from another copy, durably") {
  // These bytes cover the header fields and the records.
  const std::size_t byte = GENERATE(as<std::size_t>(), 0, 7, 8, 11, 15, 16, 17, 21, 26, 35, 60, 80);
  const bool whole_stretch = GENERATE(false, true);
  fill();
  rot(4, byte);
  REQUIRE(read(4).error() == Errc::corrupt);
  const std::optional<LogDamage> damage = log->take_damage();
  REQUIRE(damage.has_value());
  CHECK(damage->begin == 3);
  CHECK(damage->met_at <= 4);
  CHECK(damage->end == 6);
  CHECK(damage->bytes == 3 * batch_bytes);
  CHECK(repair(whole_stretch ? copy(3, 6) : copy(4, 6)).value());
  CHECK(disk.bytes_of(first_segment) == good);
  CHECK(offsets_from(4) == std::vector<std::int64_t>{4, 5});
  CHECK_FALSE(log->take_damage().has_value());
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(report.verdict == RecoveryReport::Verdict::recovered);
  CHECK(offsets_from(0).size() == 6);
}

TEST_CASE_METHOD(
    RepairFixture,
    "repair: the beginning of a stretch is enough, where the rest is not committed yet") {
  fill();
  rot(3, 70);
  CHECK(repair(copy(3, 4)).value());
  CHECK(disk.bytes_of(first_segment) == good);
}

TEST_CASE_METHOD(RepairFixture, "repair: only the batches that were written here are let in") {
  fill();
  rot(4, 70);
  const std::vector<std::pair<Slice, std::string>> copies{
      {Slice(), "no batch"},
      {Slice::copy_of("something else, and long enough to hold the header of a batch of records"),
       "no batch"},
      {other_batch(6, 1), "does not hold"},
      {copy(3, 5) + copy(5, 6).part(0, 70), "cut off"},
      {copy(3, 4) + copy(5, 6), "do not follow"},
      {other_batch(3, 0) + copy(4, 6), "another leader epoch"},
      {other_batch(3, 2) + copy(4, 6), "another leader epoch"},
      {Slice::copy_of(Bytes(disk.bytes_of(first_segment)).subspan(3 * batch_bytes)),
       "wrong checksum"},
      {other_batch(3, 1, 19) + copy(4, 6), "another length"},
      {other_batch(3, 1, 21) + copy(4, 6), "another length"},
      {copy(2, 4), "another length"},
      {copy(4, 5), "not known where"},
  };
  const std::vector<std::uint8_t> before = disk.bytes_of(first_segment);
  for (const auto& [batches, why] : copies) {
    const Result<bool> repaired = repair(batches);
    REQUIRE(repaired.has_error());
    CHECK(repaired.error() == Errc::invalid_argument);
    CHECK_THAT(repaired.error().detail, Catch::Matchers::ContainsSubstring(why));
    CHECK(disk.bytes_of(first_segment) == before);
  }
  CHECK_FALSE(log->fenced());
}

TEST_CASE_METHOD(RepairFixture, "repair: nothing is written where nothing is different") {
  fill();
  const int syncs = disk.syncs;
  CHECK_FALSE(repair(copy(3, 6)).value());
  CHECK(disk.syncs == syncs);
}

TEST_CASE_METHOD(RepairFixture,
                 "repair: a disk that fails again fences the log, one that is full or refuses all "
                 "changes does not") {
  const auto [call, error, fences] =
      GENERATE(table<DiskCall, Errc, bool>({{DiskCall::write, Errc::io_error, true},
                                            {DiskCall::write, Errc::timed_out, true},
                                            {DiskCall::sync, Errc::io_error, true},
                                            {DiskCall::write, Errc::no_space, false},
                                            {DiskCall::open, Errc::read_only, false}}));
  fill();
  config.segment_bytes = 100;  // The next batch will close this segment.
  crash();
  REQUIRE(open(LogOpen::existing).has_value());
  REQUIRE(append_stable(make_batch(), 1).has_value());
  rot(4, 70);
  REQUIRE(read(4).has_error());  // This opens the file for reading.
  disk.fail_next(call, error);
  CHECK(repair(copy(3, 6)).error() == error);
  CHECK(log->fenced() == fences);
  if (!fences) CHECK(repair(copy(3, 6)).value());
}

TEST_CASE_METHOD(RepairFixture,
                 "repair: an index that was made from damaged headers is made again") {
  fill();
  in_fiber([&] { REQUIRE(log->close().has_value()); });
  rot(4, 36);  // The batch now appears to have the greatest timestamp.
  crash();
  REQUIRE(disk.remove(summary_path_of(first_segment), no_deadline).has_value());
  REQUIRE(open(LogOpen::existing).has_value());
  Result<std::optional<TimestampPosition>> newest = Error(Errc::internal);
  in_fiber([&] { newest = log->find_max_timestamp(6); });
  REQUIRE(newest.error() == Errc::corrupt);
  REQUIRE(log->take_damage().has_value());
  REQUIRE(repair(copy(4, 6)).value());
  in_fiber([&] { newest = log->find_max_timestamp(6); });
  REQUIRE(newest.has_value());
  CHECK((*newest)->batch_offset == 5);
}

TEST_CASE_METHOD(
    RepairFixture,
    "repair: a check looks at the disk, whatever is in memory, and goes on past damage") {
  config.tail_cache_bytes = 1 << 20;
  fill();
  rot(1, 70);
  std::vector<std::int64_t> positions;
  in_fiber([&] {
    for (std::int64_t offset = 0; offset < log->durable_end(); positions.push_back(offset))
      offset = log->scrub(offset, 1).value();
  });
  CHECK(positions == std::vector<std::int64_t>{1, 3, 4, 5, 6});
  REQUIRE(log->has_damage());
  CHECK(log->take_damage()->met_at == 1);
  CHECK_FALSE(log->has_damage());
}

TEST_CASE_METHOD(RepairFixture, "repair: damage that only a search by time has met is known, too") {
  fill();
  rot(4, GENERATE(as<std::size_t>(), 3, 42));  // Corrupt the offset or the timestamp.
  in_fiber([&] { CHECK(log->find_timestamp(1005, 6).error() == Errc::corrupt); });
  const std::optional<LogDamage> damage = log->take_damage();
  REQUIRE(damage.has_value());
  CHECK(damage->begin == 3);
}

TEST_CASE_METHOD(RepairFixture, "repair: a check goes on past what the disk cannot read") {
  fill();
  disk.fail_next(DiskCall::read, Errc::io_error);
  in_fiber([&] { CHECK(log->scrub(1, 1).value() == 3); });
}

TEST_CASE_METHOD(RepairFixture,
                 "truncate: a damaged header does not move the cut to an earlier batch") {
  constexpr std::size_t low_byte_of_last_offset_delta = 26;
  fill();
  rot(3, low_byte_of_last_offset_delta);  // Batch 3 now claims the offsets 3 to 7.

  Result<> cut;
  in_fiber([&] { cut = log->truncate_to(4); });
  REQUIRE(!cut);
  CHECK(cut.error() == Errc::corrupt);
  CHECK(log->log_end() == 6);
}

TEST_CASE_METHOD(RepairFixture, "repair: a last batch that claims too few offsets is damage") {
  fill();
  REQUIRE(append_stable(make_batch(5), 1).has_value());
  CHECK(read(10).has_value());
  rot(6, 26);  // The last offset delta 4 becomes 0.
  CHECK(read(10).error().detail.ends_with("the segment ends too early"));
  CHECK(log->take_damage().value().begin == 6);
}

TEST_CASE_METHOD(RepairFixture, "repair: damage in deleted or truncated batches is not reported") {
  fill();
  const int offset = GENERATE(1, 4);
  rot(offset, 70);
  REQUIRE(read(offset).error() == Errc::corrupt);
  REQUIRE(log->has_damage());
  in_fiber([&] {
    REQUIRE((offset < 3 ? log->delete_records_before(3, 6) : log->truncate_to(3)).has_value());
    CHECK(log->scrub(6, 1000).value() == 6);
  });
  CHECK_FALSE(log->take_damage().has_value());
}

TEST_CASE_METHOD(RepairFixture, "repair: it is refused while a failed append is being taken back") {
  fill();
  rot(4, 70);
  disk.space_left = 10;
  disk.fail_next(DiskCall::truncate, Errc::no_space);
  REQUIRE(append_stable(make_batch(), 1).error() == Errc::no_space);
  CHECK(repair(copy(3, 6)).error() == Errc::no_space);
  pass(5s);
  CHECK(repair(copy(3, 6)).value());
}
