// Tests logs that recovery has rejected. Their gaps are found, and are filled with another
// replica's batches or with empty batches.
#include "broker/log/recovery/damaged_log.h"

#include "catch2.h"
#include "log_fixture.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

/// Nine batches of two records in three segments; leader epoch 2 begins at offset 8.
struct RefusedLog : LogFixture {
  static constexpr std::size_t batch_bytes = 81;
  const std::string second_segment = "t-0/00000000000000000006.log";
  std::vector<Slice> batches;

  RefusedLog() {
    config.segment_bytes = 3 * batch_bytes;
    REQUIRE(lead(1).has_value());
    for (std::uint8_t i = 0; i < 9; ++i) {
      batches.push_back(make_batch(2, 20, 1000, static_cast<std::uint8_t>(i + 1)));
      REQUIRE(append_stable(batches.back(), i < 4 ? 1 : 2).has_value());
    }
    crash();
    known = DurableExtent{.end = 18, .leader_epoch = 2};
  }

  /// Calls `work` with the scan result of the segment that caused the log to be rejected.
  void with_inspection(
      const std::function<void(const DamagedLog&, const SegmentInspection&)>& work) {
    REQUIRE(open(LogOpen::existing).error() == Errc::corrupt);
    in_fiber([&] {
      const DamagedLog damaged = DamagedLog::open(disk, trace, {clock, 1s}, "t-0", known).value();
      work(damaged, damaged.inspect(report.damaged_segment).value());
    });
  }

  Result<> repair(const DamagedLog& damaged, const SegmentInspection& inspection) const {
    const auto copy = [&](const LogGap& gap, std::int64_t offset) {
      return damaged.originals(
          gap, offset,
          concatenate(std::span(batches).subspan(static_cast<std::size_t>(offset / 2))));
    };
    TRY(damaged.check_source(inspection, copy));
    return damaged.rewrite(inspection, copy, false);
  }

  std::vector<std::uint8_t> all_bytes() {
    std::vector<std::uint8_t> bytes;
    for (const std::string& path : disk.paths()) {
      if (path.ends_with(".log"))
        bytes.insert(bytes.end(), disk.bytes_of(path).begin(), disk.bytes_of(path).end());
    }
    return bytes;
  }
};

}  // namespace

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: whichever byte has rotted, another replica's batches make the files "
                 "what they were") {
  const std::vector<std::uint8_t> good = all_bytes();
  const std::size_t byte = GENERATE(range<std::size_t>(0, 9 * batch_bytes, 7));
  disk.bytes_of("t-0/" + segment_file_name(static_cast<std::int64_t>(
                             byte / (3 * batch_bytes) * 6)))[byte % (3 * batch_bytes)] ^= 16;
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(inspection.gaps.size() == 1);
    CHECK(inspection.gaps[0].begin == static_cast<std::int64_t>(byte / batch_bytes * 2));
    CHECK(inspection.gaps[0].end == inspection.gaps[0].begin + 2);
    CHECK(damaged.former_extent().value() == *known);
    REQUIRE(repair(damaged, inspection).has_value());
  });
  CHECK(all_bytes() == good);
  CHECK(reopen_after_power_loss().has_value());
}

TEST_CASE_METHOD(RefusedLog, "damaged log: a segment that is short or gone is copied") {
  const std::vector<std::uint8_t> good = all_bytes();
  const std::string path = "t-0/" + segment_file_name(GENERATE(0, 6, 12));
  const int left = GENERATE(-1, 0, 81, 100);
  if (left < 0) REQUIRE(disk.remove(path, no_deadline).has_value());
  if (left >= 0) disk.bytes_of(path).resize(static_cast<std::size_t>(left));
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(repair(damaged, inspection).has_value());
  });
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(all_bytes() == good);
}

TEST_CASE_METHOD(RefusedLog, "damaged log: a batch of another leader epoch does not fill a gap") {
  disk.bytes_of(second_segment)[batch_bytes + 70] ^= 1;
  protocol::BatchView::parse(batches[4])->stamp(8, 1);
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    CHECK(repair(damaged, inspection).error() == Errc::not_found);
  });
  CHECK_FALSE(disk.exists(second_segment + ".tmp"));
}

TEST_CASE_METHOD(
    RefusedLog,
    "damaged log: without the epoch file, the epoch after a gap shows whose batches fill it") {
  disk.bytes_of("t-0/leader-epoch-checkpoint").clear();
  disk.bytes_of(second_segment)[batch_bytes + 70] ^= 1;  // Damage the first batch of epoch 2.
  const bool is_stale = GENERATE(false, true);
  for (std::size_t i = 4; is_stale && i < batches.size(); ++i)
    protocol::BatchView::parse(batches[i])->stamp(2 * static_cast<std::int64_t>(i), 1);
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    CHECK(repair(damaged, inspection).has_error() == is_stale);
  });
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: without the epoch file, a later segment shows whose batches fill a "
                 "gap at the end of a segment") {
  const std::vector<std::uint8_t> good = all_bytes();
  disk.bytes_of("t-0/leader-epoch-checkpoint").clear();
  known->leader_epoch = -1;  // Only the segments show the epochs.
  const std::size_t last_of_segment = GENERATE(2U, 5U);
  const bool next_is_damaged = GENERATE(false, true);
  const bool is_stale = GENERATE(false, true);
  const std::int64_t next_segment = 2 * static_cast<std::int64_t>(last_of_segment + 1);
  disk.bytes_of("t-0/" + segment_file_name(next_segment - 6))[2 * batch_bytes + 70] ^= 1;
  std::uint8_t& byte_of_next = disk.bytes_of("t-0/" + segment_file_name(next_segment))[70];
  if (next_is_damaged) byte_of_next ^= 1;
  for (std::size_t i = last_of_segment; is_stale && i < batches.size(); ++i)
    protocol::BatchView::parse(batches[i])->stamp(2 * static_cast<std::int64_t>(i), 0);

  // Epoch 2 begins with the second batch of the second segment. If the first one is damaged, no
  // valid batch of epoch 1 follows the gap.
  const std::int32_t epoch_after = last_of_segment == 2 && !next_is_damaged ? 1 : 2;
  const bool is_proven = !is_stale && (last_of_segment == 5 || !next_is_damaged);
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(inspection.gaps.size() == 1);
    CHECK(inspection.gaps[0].epoch_after == epoch_after);
    CHECK(repair(damaged, inspection).has_value() == is_proven);
  });
  if (is_proven && !next_is_damaged) CHECK(all_bytes() == good);
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: without the epoch file and any later batch, the extent shows whose "
                 "batches fill a gap, unless it ends before the gap does") {
  disk.bytes_of("t-0/leader-epoch-checkpoint").clear();
  disk.bytes_of(second_segment)[2 * batch_bytes + 70] ^= 1;  // Offsets 10 and 11.
  std::ranges::fill(disk.bytes_of("t-0/" + segment_file_name(12)), 0);
  known->end = GENERATE(10, 12, 18);
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(inspection.gaps.size() == 1);
    CHECK(repair(damaged, inspection).has_value() == (known->end >= 12));
  });
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: empty batches keep the offsets and the epochs of what is given up") {
  std::fill_n(disk.bytes_of(second_segment).begin(), 2 * batch_bytes, 0);
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    const auto fillers = [&](const LogGap& gap, std::int64_t offset) -> Result<Slice> {
      return damaged.fillers(gap, offset);
    };
    REQUIRE(damaged.rewrite(inspection, fillers, false).has_value());
  });
  REQUIRE(open(LogOpen::existing).has_value());
  CHECK(offsets_from(0).size() == 9);
  CHECK(log->epoch_starts() == std::vector<EpochStart>{{1, 0}, {2, 8}});
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: a cut keeps what lies before the first gap, and leaves a note") {
  disk.bytes_of(second_segment)[batch_bytes + 70] ^= 1;
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(damaged.can_cut(inspection));
    REQUIRE(damaged.cut(inspection, inspection.gaps.front().begin, {}).has_value());
  });
  known.reset();
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == 8);
  CHECK(report.torn);
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: a cut comes after the last batch that another replica can give") {
  disk.bytes_of(second_segment)[70] ^= 1;
  disk.bytes_of(second_segment)[GENERATE(1U, 2U) * batch_bytes + 70] ^= 1;
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    const auto first_four = [&](const LogGap& gap, std::int64_t offset) {
      return damaged.originals(gap, offset, offset == 6 ? batches[3] : Slice());
    };
    const std::int64_t end = damaged.first_lacking(inspection, first_four).value();
    CHECK(end == (inspection.gaps.size() == 1 ? 8 : 10));
    REQUIRE(damaged.cut(inspection, end, first_four).has_value());
  });
  known.reset();
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(static_cast<std::int64_t>(offsets_from(0).size()) == log->log_end() / 2);
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: it is not cut after a batch whose leader epoch may have rotted") {
  disk.bytes_of("t-0/leader-epoch-checkpoint").clear();
  // Change the leader epoch from 1 to 2. The next batch still has epoch 1.
  disk.bytes_of("t-0/" + segment_file_name(0))[batch_bytes + 15] = 2;
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    CHECK_FALSE(damaged.can_cut(inspection));
  });
}

TEST_CASE_METHOD(
    RefusedLog,
    "damaged log: a batch after a gap whose base offset has rotted is not kept at that offset") {
  const std::vector<std::uint8_t> good = all_bytes();
  disk.bytes_of(second_segment)[70] ^= 1;
  disk.bytes_of(second_segment)[batch_bytes + 7] ^= 2;  // The base offset 8 becomes 10.
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(repair(damaged, inspection).has_value());
  });
  CHECK(all_bytes() == good);
}

TEST_CASE_METHOD(RefusedLog, "damaged log: a stale batch that holds the log start is a gap") {
  REQUIRE(open(LogOpen::existing).has_value());
  in_fiber([&] { REQUIRE(log->delete_records_before(9, 18).has_value()); });
  // A new epoch rewrites the epoch file, which then begins at the log start.
  REQUIRE(append_stable(make_batch(2), 3).has_value());
  crash();
  // A misdirected write can bring back a batch of an earlier leader that was truncated.
  constexpr std::size_t leader_epoch_at = 12;
  store_be<std::int32_t>(disk.bytes_of(second_segment).data() + batch_bytes + leader_epoch_at, 1);
  in_fiber([&] {
    const DamagedLog damaged = DamagedLog::open(disk, trace, {clock, 1s}, "t-0", known).value();
    const SegmentInspection inspection = damaged.inspect(9).value();
    REQUIRE(inspection.gaps.size() == 1);
    CHECK(inspection.gaps[0].begin == 8);
  });
}

TEST_CASE_METHOD(RefusedLog, "damaged log: a misdirected batch does not widen the gap") {
  std::vector<std::uint8_t>& bytes = disk.bytes_of(second_segment);
  std::copy_n(bytes.begin() + batch_bytes, batch_bytes, bytes.begin() + 3);
  std::fill_n(bytes.begin() + batch_bytes + 3, batch_bytes - 3, 0);
  with_inspection([&](const DamagedLog&, const SegmentInspection& inspection) {
    REQUIRE(inspection.gaps.size() == 1);
    CHECK(inspection.gaps[0].end == 10);
  });
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: a misdirected copy of the last batches does not invent another") {
  std::vector<std::uint8_t>& bytes = disk.bytes_of("t-0/" + segment_file_name(12));
  for (const std::int64_t offset : {18, 20}) {
    const Slice& batch = batches.emplace_back(make_batch(2, 20, 1000, 1));
    protocol::BatchView::parse(batch)->stamp(offset, 2);
    bytes.insert(bytes.end(), batch.bytes().begin(), batch.bytes().end());
  }
  known->end = 22;
  const std::vector<std::uint8_t> good = all_bytes();

  std::copy_n(bytes.end() - 2 * batch_bytes, 2 * batch_bytes, bytes.begin() + batch_bytes);
  // The write has begun and ended inside other batches.
  bytes[70] ^= 1;
  bytes[3 * batch_bytes + 70] ^= 1;
  const bool has_later_batch = GENERATE(false, true);
  if (has_later_batch) bytes.resize(bytes.size() + batch_bytes, 1);
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(inspection.gaps.back().begin == 22);
    CHECK(repair(damaged, inspection).has_error() == has_later_batch);
  });
  if (!has_later_batch) CHECK(all_bytes() == good);
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: without its extent, good batches after a bad one still show that it "
                 "is not torn") {
  std::fill_n(disk.bytes_of(second_segment).begin(), batch_bytes, 0);
  known.reset();
  in_fiber([&] {
    known =
        DamagedLog::open(disk, trace, {clock, 1s}, "t-0", known).value().extent_of_files().value();
  });
  CHECK(known->end == 18);
  CHECK(open(LogOpen::existing).error() == Errc::corrupt);
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: a batch of another epoch or segment does not end a gap") {
  std::vector<std::uint8_t>& bytes = disk.bytes_of(second_segment);
  const bool misdirected = GENERATE(false, true);
  if (misdirected) {
    bytes = disk.bytes_of("t-0/" + segment_file_name(12));
  } else {
    bytes[70] ^= 1;
    bytes[batch_bytes + 15] = 3;  // The leader epoch was 2.
  }
  with_inspection([&](const DamagedLog&, const SegmentInspection& inspection) {
    REQUIRE(inspection.gaps.size() == 1);
    CHECK(inspection.gaps[0].end == (misdirected ? 12 : 10));
  });
}

TEST_CASE_METHOD(RefusedLog,
                 "damaged log: a rewrite with unfit batches leaves the files unchanged") {
  disk.bytes_of(second_segment)[70] ^= 1;
  const std::vector<std::uint8_t> before = all_bytes();
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    const auto rewrite_compacted = [&](const Slice& copy) {
      return damaged.rewrite(
          inspection,
          [&](const LogGap& gap, std::int64_t at) { return damaged.originals(gap, at, copy); },
          true);
    };
    const Slice rotted = Slice::copy_of(disk.bytes_of(second_segment));
    CHECK(rewrite_compacted(rotted).error() == Errc::not_found);

    const Slice longer = make_batch(2, 21);
    protocol::BatchView::parse(longer)->stamp(6, 1);
    CHECK(rewrite_compacted(longer).error() == Errc::not_found);

    std::uint8_t& base_offset = disk.bytes_of(second_segment)[batch_bytes + 7];
    base_offset ^= 1;  // A good batch rots after the scan.
    CHECK(rewrite_compacted(batches[3]).error() == Errc::corrupt);
    base_offset ^= 1;

    CHECK(all_bytes() == before);
    CHECK(rewrite_compacted(batches[3]).has_value());
  });
}

TEST_CASE_METHOD(RefusedLog, "damaged log: a read that times out is not taken for a gap") {
  disk.bytes_of("t-0/leader-epoch-checkpoint")
      .clear();  // The scan then reads the next segment too.
  disk.bytes_of(second_segment)[2 * batch_bytes + 70] ^= 1;
  const bool after_io_error = GENERATE(false, true);
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection&) {
    disk.reads = 0;
    REQUIRE(damaged.inspect(6).has_value());
    for (int failing = disk.reads; failing > 0; --failing) {
      disk.reads = 0;
      disk.before_call = [=, this](DiskCall call) -> Result<> {
        if (call != DiskCall::read || disk.reads != failing) return {};
        disk.fail_next(DiskCall::read, Errc::timed_out);
        return after_io_error ? Error(Errc::io_error) : Result<>();
      };
      CHECK(damaged.inspect(6).error() == Errc::timed_out);
    }
  });
}

TEST_CASE_METHOD(RefusedLog, "damaged log: a cut at the first batch of a segment leaves it empty") {
  disk.bytes_of(second_segment)[70] ^= 1;
  with_inspection([&](const DamagedLog& damaged, const SegmentInspection& inspection) {
    REQUIRE(damaged.cut(inspection, 6, {}).has_value());
  });
  known.reset();
  REQUIRE(reopen_after_power_loss().has_value());
  CHECK(log->log_end() == 6);
  CHECK(disk.bytes_of(second_segment).empty());
}
