// Tests that a log's transaction state stays consistent with its batches under all log operations.

#include "base/random.h"
#include "broker/protocol/batch_builder.h"
#include "catch2.h"
#include "log_fixture.h"

namespace faultline::testing {
namespace {

struct TransactionLog : LogFixture {
  enum class Kind : std::uint8_t { data, commit, abort };
  struct Written {
    std::int64_t producer;
    Kind kind;
  };
  std::vector<Written> model;  // Indexed by offset.
  std::int64_t watermark = 0;

  void write(std::int64_t producer, Kind kind) {
    protocol::BatchBuilder data(
        {.producer_id = producer, .producer_epoch = 0, .base_sequence = 0, .transactional = true});
    data.append(1000, std::nullopt, std::nullopt);
    const Slice marker =
        protocol::marker_batch(producer, 0, {kind == Kind::commit, 3, 40}, 1000).bytes();
    if (append_stable(kind == Kind::data ? std::move(data).build().value() : marker))
      model.push_back({producer, kind});
  }

  const Written& at(std::int64_t offset) const { return model[static_cast<std::size_t>(offset)]; }
  std::int64_t marker_after(std::int64_t offset) const {
    for (std::int64_t i = offset; i < std::ssize(model); ++i) {
      if (at(i).producer == at(offset).producer && at(i).kind != Kind::data) return i;
    }
    return INT64_MAX;
  }

  void compare() {
    REQUIRE(log->log_end() == std::ssize(model));
    std::int64_t stable = watermark;
    // Truncation may forget a transaction that was open at the log start, because it rebuilds
    // producer state from the remaining records.
    bool open_at_start = false;
    for (std::int64_t offset = 0; offset < std::ssize(model); ++offset) {
      if (at(offset).kind != Kind::data) continue;
      const std::int64_t marker = marker_after(offset);
      if (offset < log->log_start()) {
        open_at_start |= marker >= watermark;
        continue;
      }
      if (marker >= watermark) stable = std::min(stable, offset);
      const bool aborted = marker != INT64_MAX && at(marker).kind == Kind::abort;
      REQUIRE((log->producers().transactions().aborted_at(at(offset).producer, offset) !=
               nullptr) == aborted);
    }
    const std::int64_t found = log->last_stable_offset(watermark);
    if (!open_at_start || found != log->log_start()) REQUIRE(found == stable);
  }

  void act(RandomStream& random) {
    const std::int64_t above = random.between(watermark, log->log_end());
    const std::int64_t producer = random.between(1, 3);
    switch (random.below(12)) {
      case 0: return log->note_high_watermark(watermark = above);
      case 1: return in_fiber([&] { log->write_checkpoint().value(); });
      case 2: return reopen_after_power_loss().value();
      case 3:
        return in_fiber(
            [&] { log->delete_records_before(random.between(0, watermark), watermark).value(); });
      case 4:
        model.resize(static_cast<std::size_t>(above));
        return in_fiber([&] { log->truncate_to(above).value(); });
      case 5: return write(producer, Kind::commit);
      case 6:
      case 7: return write(producer, Kind::abort);
      default: return write(producer, Kind::data);
    }
  }
};

}  // namespace

TEST_CASE(
    "transactions: the last stable offset and aborted records stay correct across truncations, "
    "deletions and power cuts") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    RandomStream random(seed);
    TransactionLog fixture;
    fixture.config.segment_bytes = 300;
    REQUIRE(fixture.open().has_value());
    for (int step = 0; step < 100; ++step) {
      CAPTURE(seed, step);
      fixture.act(random);
      fixture.compare();
    }
  }
}

TEST_CASE_METHOD(TransactionLog,
                 "transactions: a damaged marker is not believed: the file knows better, or the "
                 "log is refused") {
  const bool file_lost = GENERATE(false, true);
  REQUIRE(open().has_value());
  write(1, Kind::data);
  const std::size_t type_of_marker =
      disk.bytes_of(first_segment).size() + protocol::batch_header_bytes + 8;
  write(1, Kind::abort);
  in_fiber([&] { log->close().value(); });
  crash();
  disk.bytes_of(first_segment)[type_of_marker] ^= 1;
  if (file_lost) disk.bytes_of("t-0/producer-state")[30] ^= 1;
  REQUIRE(open().has_value() == !file_lost);
  if (file_lost) return;
  compare();
  CHECK(log->producers().find(1)->last_marker == replication::MarkerSource{3, 40});
}

TEST_CASE(
    "transactions: aborted transactions count against the broker's limit until their markers are "
    "deleted") {
  LogCommons commons;
  commons.aborted_transactions.max = 120;
  TransactionLog fixture;
  fixture.context.commons = &commons;
  REQUIRE(fixture.open().has_value());
  for (int i = 0; i < 120; ++i) {
    REQUIRE(fixture.log->has_capacity_for_transaction());
    fixture.write(1, TransactionLog::Kind::data);
    fixture.write(1, TransactionLog::Kind::abort);
  }
  CHECK(!fixture.log->has_capacity_for_transaction());
  fixture.in_fiber([&] { fixture.log->delete_records_before(2, 2).value(); });
  CHECK(fixture.log->has_capacity_for_transaction());
}

}  // namespace faultline::testing
