// Tests each metadata invariant with one violation and the closest valid state.
#include "checkers/invariants/metadata_watch.h"

#include "catch2.h"

using namespace faultline::checkers;

TEST_CASE(
    "metadata watch: processes that have applied the same number of records have the same "
    "metadata") {
  MetadataWatch watch;
  CHECK_FALSE(watch.knows(5));
  CHECK(watch.observe({.node = 1, .applied = 5, .digest = 50}).empty());
  CHECK(watch.knows(5));
  CHECK(watch.observe({.node = 2, .applied = 6, .digest = 60}).empty());
  CHECK(watch.observe({.node = 2, .applied = 5, .digest = 50}).empty());
  const std::vector<Finding> findings = watch.observe({.node = 3, .applied = 5, .digest = 51});
  REQUIRE(findings.size() == 1);
  CHECK(findings[0].anomaly == anomaly::metadata_differ);
}

TEST_CASE("metadata watch: the metadata is valid, and survives a snapshot round trip") {
  const MetadataSnapshot now{.node = 1, .applied = 5, .digest = 50};
  CHECK(check_metadata(now, {}, 50).empty());
  const std::vector<Finding> broken = check_metadata(now, {"t-0: has no replicas"}, 50);
  REQUIRE(broken.size() == 1);
  CHECK(broken[0].anomaly == anomaly::metadata_at_odds);
  CHECK(to_text(broken[0].sentence).ends_with("t-0: has no replicas"));
  const std::vector<Finding> lost = check_metadata(now, {}, 49);
  REQUIRE(lost.size() == 1);
  CHECK(lost[0].anomaly == anomaly::metadata_not_restored);
}
