#include "checkers/invariants/derived_log.h"

#include "base/random.h"
#include "catch2.h"
#include "has_only.h"

namespace faultline::checkers {
namespace {

StoredBatch stored_at(std::int64_t offset, StoredBatch::Kind kind, std::int64_t producer = 7) {
  StoredBatch batch;
  batch.base_offset = batch.last_offset = batch.newest_ms = offset;
  batch.first_sequence = batch.last_sequence = -1;
  batch.position = static_cast<std::uint64_t>(100 * offset);
  batch.producer_id = producer;
  batch.epoch = 3;
  batch.kind = kind;
  return batch;
}

// The transactions are generated first and then laid out, so the truth needs no reading of the log.
TEST_CASE("derived log: for random transactions, exactly the true derived state passes") {
  using enum StoredBatch::Kind;
  constexpr std::int64_t end = 30;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    RandomStream random(seed);
    std::vector<StoredBatch> batches;
    for (std::int64_t offset = 0; offset < end; ++offset)
      batches.push_back(stored_at(offset, plain, -1));
    std::vector<StoredTransaction> all;
    std::vector<StoredTransaction> aborted;
    for (std::int64_t producer = 0; producer < 3; ++producer) {
      const std::int64_t first = 3 * random.between(0, 4) + producer;
      const std::int64_t marker = first + 3 * random.between(1, 5);
      const bool aborts = producer == 0 || random.chance({1, 2});
      batches.begin()[first] = stored_at(first, transactional, producer);
      batches.begin()[marker] =
          stored_at(marker, aborts ? StoredBatch::Kind::abort : commit, producer);
      all.push_back({producer, first, marker});
      if (aborts) aborted.push_back(all.back());
    }
    RebuiltLog log(1, "t-0");
    for (const StoredBatch& batch : batches) log.append(batch);

    const std::int64_t watermark = random.between(0, end);
    std::int64_t stable = watermark;
    for (const StoredTransaction& one : all)
      stable = std::min(stable, one.marker_offset < watermark ? stable : one.first_offset);
    for (std::int64_t held = 0; held <= watermark; ++held)
      REQUIRE(log.check_stable({0, held, watermark, watermark}).has_value() == (held != stable));
    CHECK(!log.check_stable({0, watermark, watermark, end}));

    CHECK(!log.check_aborted(aborted, 0));
    CHECK(log.check_aborted(std::span(aborted).subspan(1), 0));
    CHECK(log.check_aborted(all, 0).has_value() == (all.size() != aborted.size()));
    ++aborted.front().first_offset;
    CHECK(log.check_aborted(aborted, 0));
  }
}

TEST_CASE("derived log: epochs, indexes and the cache must match the batches") {
  RebuiltLog log(1, "t-0");
  StoredBatch second = stored_at(1, StoredBatch::Kind::plain);
  second.leader_epoch = 4;
  log.append(stored_at(0, StoredBatch::Kind::plain));
  log.append(second);

  CHECK(!log.check_epochs(std::vector<EpochMark>{{0, 0}, {2, 1}, {4, 1}, {5, 2}}, 0));
  CHECK(!log.check_epochs(std::vector<EpochMark>{{4, 1}}, 1));
  CHECK(log.check_epochs(std::vector<EpochMark>{{0, 0}, {4, 2}}, 0));

  CHECK(!log.check_index({0, 2, 1, {{0, 0, -1}, {1, 100, 0}}}));
  CHECK(ids_of(log.check_index({0, 2, 1, {{1, 99, 0}}})) == "derived-state-differs/index");
  CHECK(ids_of(log.check_index({0, 2, 0})) == "derived-state-differs/time-index");
  CHECK(!log.check_cached(second));
  CHECK(log.check_cached(stored_at(1, StoredBatch::Kind::plain)));
}

TEST_CASE("derived log: a leader appends nothing of an older epoch, or out of sequence") {
  const auto batch = [](std::int16_t epoch, std::int32_t sequence, std::int32_t coordinator = -1) {
    StoredBatch one =
        stored_at(5, sequence < 0 ? StoredBatch::Kind::commit : StoredBatch::Kind::plain);
    one.epoch = epoch;
    one.first_sequence = one.last_sequence = sequence;
    one.coordinator_epoch = coordinator;
    return one;
  };
  RebuiltLog log(1, "t-0");
  log.append(batch(3, 8));
  log.append(batch(3, -1, 2));
  for (const StoredBatch& allowed : {batch(3, 9), batch(4, 0), batch(3, -1, 2)})
    CHECK(!log.check_accepted(allowed, 0));
  for (const StoredBatch& fenced :
       {batch(2, 0), batch(3, 8), batch(3, 10), batch(4, 9), batch(3, -1, 1)}) {
    CHECK(log.check_accepted(fenced, 0));
    CHECK(!log.check_accepted(fenced, 6));  // The leader may never have had the deleted batches.
  }
}

}  // namespace
}  // namespace faultline::checkers
