// Tests which batches wait for a refused batch, and for how long.

#include "broker/replica/replication/refused_batches.h"
#include "base/random.h"
#include "base/sequence.h"
#include "catch2.h"

using namespace faultline;
using namespace faultline::replication;

namespace {

const ProducerStream stream{{"orders", 0}, 7, 1};
constexpr Time start(100s);
constexpr Duration give_up_time = RefusedBatches::abandoned_after;

}  // namespace

TEST_CASE("refused batches: only later batches of the same partition, producer and epoch wait") {
  RefusedBatches table;
  table.refused(stream, {5, 6});
  CHECK(table.defers(stream, 7, start));
  CHECK_FALSE(table.defers(stream, 5, start));
  CHECK_FALSE(table.defers(stream, 4, start));
  CHECK_FALSE(table.defers({{"orders", 1}, 7, 1}, 7, start));
  CHECK_FALSE(table.defers({{"orders", 0}, 8, 1}, 7, start));
  CHECK_FALSE(table.defers({{"orders", 0}, 7, 2}, 7, start));
}

TEST_CASE(
    "refused batches: batches wait until the last refused batch is stored, even across sequence "
    "wraparound") {
  const std::int32_t first = GENERATE(0, INT32_MAX - 1, INT32_MAX);
  const auto nth = [&](std::uint64_t count) { return sequence_after(first, count); };
  RefusedBatches table;
  for (std::uint64_t i = 0; i < 3; ++i) table.refused(stream, {nth(i), nth(i)});

  table.stored(stream, nth(0));
  CHECK_FALSE(table.defers(stream, nth(1), start));
  CHECK(table.defers(stream, nth(2), start));
  table.stored(stream, nth(2));
  CHECK(table.empty());
}

TEST_CASE(
    "refused batches: a batch stops waiting only if it keeps arriving without its predecessor") {
  RefusedBatches table;
  table.refused(stream, {0, 0});
  const Time late = start + 1h;
  CHECK(table.defers(stream, 1, late));
  CHECK(table.defers(stream, 1, late + give_up_time / 2));
  CHECK(table.defers(stream, 2, late + give_up_time));

  SECTION("the refused batch was given up") {
    CHECK_FALSE(table.defers(stream, 1, late + give_up_time));
  }
  SECTION("the refused batch was refused again") {
    table.refused(stream, {0, 0});
    CHECK(table.defers(stream, 1, late + give_up_time));
  }
  SECTION("the deferred batch was given up too") {
    CHECK(table.defers(stream, 2, late + 2 * give_up_time));
    CHECK_FALSE(table.defers(stream, 2, late + 3 * give_up_time));
  }
}

TEST_CASE(
    "refused batches: a presumed refusal defers a batch only briefly, unless it is confirmed") {
  const bool is_real = GENERATE(false, true);
  RefusedBatches table;
  table.presume_refused(stream, 0);
  CHECK(table.empty());

  table.presume_refused(stream, 9);
  if (is_real) table.refused(stream, {0, 8});
  CHECK_FALSE(table.defers(stream, 0, start));
  CHECK(table.defers(stream, 9, start));
  table.refused(stream, {9, 9});
  CHECK(table.defers(stream, 9, start + RefusedBatches::presumed_for) == is_real);
}

TEST_CASE(
    "refused batches: a client that retries from its oldest batch never gets a sequence gap") {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    RandomStream random(seed);
    RefusedBatches table;
    Time now = start;
    for (std::int32_t next = 0; next < 30;) {
      const std::int32_t round_end = next + static_cast<std::int32_t>(random.between(1, 5));
      for (std::int32_t sequence = next; sequence < round_end; ++sequence) {
        now += random.between(Duration{}, 2 * give_up_time);
        const bool is_refused = random.chance({1, 3});
        if (!is_refused && sequence == next) {
          table.stored(stream, next++);
          continue;
        }
        if (!is_refused) REQUIRE(table.defers(stream, sequence, now));
        table.refused(stream, {sequence, sequence});
      }
    }
  }
}

TEST_CASE("refused batches: a full table forgets the stream whose last refusal is the oldest") {
  RefusedBatches table;
  const auto of = [](std::size_t id) {
    return ProducerStream{{"orders", 0}, static_cast<ProducerId>(id), 0};
  };
  for (std::size_t id = 0; id < RefusedBatches::streams_max; ++id) table.refused(of(id), {0, 0});
  table.refused(of(0), {0, 0});
  table.refused(of(RefusedBatches::streams_max), {0, 0});
  CHECK(table.contains(of(0)));
  CHECK_FALSE(table.contains(of(1)));
  CHECK(table.contains(of(2)));
}

TEST_CASE("refused batches: renaming a stream moves its refusal and does not invent one") {
  const ProducerStream renamed{{"events", 0}, 7, 1};
  RefusedBatches table;
  table.rename(stream, renamed);
  CHECK(table.empty());
  table.refused(stream, {5, 6});
  table.rename(stream, renamed);
  CHECK(table.defers(renamed, 7, start));
}
