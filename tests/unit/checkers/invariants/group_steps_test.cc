#include "checkers/invariants/group_steps.h"

#include "catch2.h"
#include "has_only.h"

namespace faultline::checkers {
namespace {

/// The member "a" has epoch 5, and has owned partition 0 since epoch 4.
GroupStep group_step(GroupStep::Kind kind, Duration at, std::int32_t sender_epoch = 5) {
  const GroupMember member{.epoch = 5,
                           .previous_epoch = 4,
                           .session_timeout = 10s,
                           .rebalance_timeout = 3s,
                           .partitions = {{{Uuid(), 0}, 4}}};
  return {.kind = kind,
          .now = Time{} + at,
          .next_timer = Time{} + 10s,
          .sender = "a",
          .sender_epoch = sender_epoch,
          .committed = {{Uuid(), 0}},
          .is_classic = false,
          .epoch = 5,
          .members = {{"a", member}}};
}

std::string after_heartbeat(GroupStep step, bool must_act = false) {
  GroupWatch watch("g");
  GroupStep first = group_step(GroupStep::Kind::accepted_heartbeat, 0s);
  REQUIRE(watch.observe(first).empty());
  first.members[0].second.must_act = must_act;
  REQUIRE(watch.observe(first).empty());
  return ids_of(watch.observe(std::move(step)));
}

TEST_CASE("group steps: only a member with a fitting epoch is heard") {
  for (const auto kind : {GroupStep::Kind::accepted_heartbeat, GroupStep::Kind::accepted_commit}) {
    for (std::int32_t epoch = -1; epoch <= 7; ++epoch)
      CHECK(after_heartbeat(group_step(kind, 1s, epoch)).empty() == (epoch == 4 || epoch == 5));
    GroupStep unknown = group_step(kind, 1s);
    unknown.sender = "b";
    CHECK(after_heartbeat(unknown).starts_with("stale-request-accepted"));
  }
}

TEST_CASE(
    "group steps: a member is expelled after its session or rebalance timeout, and has a timer") {
  for (Duration at = 1s; at < 12s; at += 1s) {
    GroupStep expels = group_step(GroupStep::Kind::timer, at);
    expels.members.clear();
    CHECK(after_heartbeat(expels) == (at < 10s ? "expired-early/member" : ""));
    CHECK(after_heartbeat(expels, true).empty() == (at >= 3s));
  }
  GroupStep sleeps = group_step(GroupStep::Kind::other, 1s);
  sleeps.next_timer = no_deadline;
  CHECK(after_heartbeat(sleeps) == "expiry-overdue/member");
  sleeps.members[0].second.waits = true;
  CHECK(after_heartbeat(sleeps).empty());
}

TEST_CASE("group steps: a new coordinator gives each member a whole session") {
  GroupWatch watch("g");
  REQUIRE(watch.observe(group_step(GroupStep::Kind::loaded, 0s)).empty());
  CHECK(ids_of(watch.observe({.kind = GroupStep::Kind::timer, .now = Time{} + 9s})) ==
        "expired-early/member");
}

TEST_CASE("group steps: offsets may expire only for a topic to which no member subscribes") {
  CHECK(check_offset_expiry("g", "t", {}).empty());
  CHECK(check_offset_expiry("g", "t", {"other"}).empty());
  CHECK(ids_of(check_offset_expiry("g", "t", {"other", "t"})) == "expired-early/offsets");
}

TEST_CASE("group steps: a partition has one holder, and the epoch does not go back") {
  GroupStep step = group_step(GroupStep::Kind::other, 1s);
  step.members.emplace_back("b", step.members[0].second);
  step.epoch = 4;
  CHECK(after_heartbeat(step) == "partition-granted-twice/ illegal-transition/group-epoch");
}

}  // namespace
}  // namespace faultline::checkers
