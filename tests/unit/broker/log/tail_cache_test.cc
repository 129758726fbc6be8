// Tests how much memory the cache of the newest batches uses.
#include "broker/log/tail_cache.h"

#include "catch2.h"

using namespace faultline;

TEST_CASE(
    "tail cache: a small batch is copied out of a large request, but a batch that fills most of it "
    "is shared") {
  const Slice request = Buffer(1 << 20).freeze();
  TailCache cache(1 << 20);
  cache.add(0, 1, request.part(100, 200));
  cache.add(1, 2, request.part(1000, 1 << 19));
  const ReadResult read = cache.read(0, {.upper_bound = 2, .max_bytes = 1 << 20});
  REQUIRE(read.batches.size() == 2);
  CHECK(read.batches[0].held_bytes() == 200);
  CHECK(read.batches[1].data() == request.data() + 1000);
}
