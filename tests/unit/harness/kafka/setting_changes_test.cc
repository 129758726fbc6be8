#include "harness/systems/kafka/topics/setting_changes.h"

#include "catch2.h"

using namespace faultline;
using namespace faultline::harness;
using ChangeOutcome = SettingChanges::Outcome;

namespace {

Time at(std::int64_t seconds) { return Time{} + std::chrono::seconds(seconds); }

void change(SettingChanges& changes, const char* value, std::int64_t from, std::int64_t to,
            ChangeOutcome outcome) {
  const std::size_t number = changes.begun("t", "min.insync.replicas", value, at(from));
  if (outcome != ChangeOutcome::unknown) changes.ended(number, outcome, at(to));
}

bool may_be(const SettingChanges& changes, const char* value) {
  return changes.may_be("t", "min.insync.replicas", value);
}

}  // namespace

TEST_CASE(
    "setting changes: the value is the last confirmed one or one without a response, never a "
    "refused one") {
  SettingChanges changes;
  change(changes, "1", 0, 1, ChangeOutcome::confirmed);
  change(changes, "2", 2, 3, ChangeOutcome::unknown);
  REQUIRE(may_be(changes, "1"));
  change(changes, "3", 4, 5, ChangeOutcome::confirmed);
  change(changes, "4", 6, 7, ChangeOutcome::refused);
  REQUIRE_FALSE(may_be(changes, "1"));
  REQUIRE(may_be(changes, "2"));
  REQUIRE(may_be(changes, "3"));
  REQUIRE_FALSE(may_be(changes, "4"));
  REQUIRE_FALSE(changes.may_be("t", "segment.bytes", "3"));
  REQUIRE(changes.settled().size() == 1);
}

TEST_CASE("setting changes: either of two concurrent changes may win") {
  SettingChanges changes;
  change(changes, "1", 0, 3, ChangeOutcome::confirmed);
  change(changes, "2", 1, 2, ChangeOutcome::confirmed);
  REQUIRE(may_be(changes, "1"));
  REQUIRE(may_be(changes, "2"));
}
