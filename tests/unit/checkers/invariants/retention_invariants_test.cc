#include "checkers/invariants/retention_invariants.h"

#include "catch2.h"

using namespace faultline::checkers;

namespace {

// Returns a valid step. It keeps enough data, and the new log start is a segment boundary below the
// watermark.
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

TEST_CASE(
    "retention: only whole committed segments are removed, and the configured amount is kept") {
  REQUIRE(check_retention(allowed()).empty());
  REQUIRE(findings_with([](RetentionStep& step) { step.bytes_left = 999; }) == 1);
  REQUIRE(findings_with([](RetentionStep& step) { step.segment_start = 39; }) == 1);
  REQUIRE(findings_with([](RetentionStep& step) { step.high_watermark = 39; }) == 1);
  REQUIRE(findings_with([](RetentionStep& step) { step.retention_bytes = -1; }) == 1);
}
