#include "checkers/invariants/minimum_watch.h"

#include "catch2.h"
#include "has_only.h"

using namespace faultline::checkers;

TEST_CASE(
    "minimum watch: the watermark must not advance while the ISR is too small, even in a new "
    "partition") {
  MinimumWatch watch;
  const auto observe = [&](std::int32_t epoch, std::size_t in_sync, std::int64_t watermark,
                           std::size_t minimum = 2) {
    return watch.observe(view.partition,
                         {.node = 1,
                          .partition_epoch = epoch,
                          .replicas = 3,
                          .in_sync = in_sync,
                          .high_watermark = watermark},
                         minimum);
  };
  SECTION("at the first look") { has_only(observe(0, 1, 1), anomaly::committed_below_minimum); }
  SECTION("later") {
    CHECK(observe(0, 1, 0).empty());
    CHECK(observe(2, 1, 5).empty());  // The ISR may have been large enough in epoch 1.
    CHECK(observe(2, 1, 5).empty());
    has_only(observe(2, 1, 6), anomaly::committed_below_minimum);
  }
  SECTION("with enough replicas, or all") {
    CHECK(observe(0, 2, 5).empty());
    CHECK(observe(0, 3, 6, 4).empty());
  }
}
