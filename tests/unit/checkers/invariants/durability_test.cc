#include "checkers/invariants/durability.h"

#include "catch2.h"
#include "has_only.h"

namespace faultline::checkers {
namespace {

TEST_CASE("durability: a claim needs its bytes, its name and its truncations on the disk") {
  CHECK(!check_claim("s", "x", {"f", 10, 10}));
  CHECK(ids_of(check_claim("s", "x", {"f", 10, 9})) == "claim-not-durable/content");
  CHECK(ids_of(check_claim("s", "x", {.path = "f", .may_lose_name = true})) ==
        "claim-not-durable/name");
  CHECK(ids_of(check_claim("s", "x", {.path = "f", .may_return = true})) ==
        "claim-not-durable/removal");
}

TEST_CASE("durability: a finding in the folder of a log names its partition") {
  CHECK(outdated_file("s", "x", "disk-2/my-topic-10/f").subject.name == "my-topic-10");
  for (const char* path : {"f-1", "quorum/snapshot-1", "log-placement/f"})
    CHECK(outdated_file("s", "x", path).subject.empty());
}

TEST_CASE("durability: a draft is synced before its rename, and its own directory afterwards") {
  WriteOrderWatch watch("s");
  CHECK(!watch.renames_draft("d/f.tmp", true));
  CHECK(ids_of(watch.renames_draft("d/f.tmp", false)) == "unsafe-write-order/file");

  watch.named("d", "d/f");
  watch.syncs_directory("");
  CHECK(ids_of(watch.writes("g")) == "unsafe-write-order/directory");
  watch.named("d", "d/f");
  watch.syncs_directory("d");
  CHECK(!watch.writes("g"));
  watch.named("d", "d/f");
  watch.interrupted();
  CHECK(!watch.writes("g"));
}

}  // namespace
}  // namespace faultline::checkers
