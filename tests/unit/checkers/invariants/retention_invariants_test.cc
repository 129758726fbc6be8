#include "checkers/invariants/retention_invariants.h"

#include <catch2/catch.hpp>

using namespace faultline::checkers;

namespace {

// As much stays as has to, from the start of a segment on, below the watermark.
RetentionStep allowed() {
  return {.node = 1,
          .partition = "t-0",
          .log_start = 40,
          .segment_start = 40,
          .high_watermark = 40,
          .bytes_left = 1000,
          .retention_bytes = 1000};
}

template <class Change>
std::size_t findings_with(Change change) {
  RetentionStep step = allowed();
  change(step);
  return check_retention(step).size();
}

}  // namespace

TEST_CASE("retention: whole segments go, of what is committed, while the limit stays") {
  REQUIRE(check_retention(allowed()).empty());
  REQUIRE(findings_with([](RetentionStep& step) { step.bytes_left = 999; }) == 1);
  REQUIRE(findings_with([](RetentionStep& step) { step.segment_start = 39; }) == 1);
  REQUIRE(findings_with([](RetentionStep& step) { step.high_watermark = 39; }) == 1);
  REQUIRE(findings_with([](RetentionStep& step) { step.retention_bytes = -1; }) == 1);
}
