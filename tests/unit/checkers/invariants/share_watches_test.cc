// Each rule for the inner state of share groups, with a legal step and its illegal neighbours.
#include "checkers/invariants/shares/handover_watch.h"
#include "checkers/invariants/shares/lock_watch.h"
#include "checkers/invariants/shares/share_assignment.h"
#include "checkers/invariants/shares/store_watch.h"
#include "has_only.h"

namespace faultline::checkers::share_watches_test {

using enum ShareState;
using Kind = LockStep::Kind;

constexpr ShareRecord held{acquired, 1, 7, Time(30s)};
const TopicIdPartition p0{{}, 0};
const TopicIdPartition p1{{}, 1};

/// Offsets 10 and 11 are both `record`.
static ShareRecords both(ShareRecord record) { return {10, {{10, 11, record}}}; }

static std::string found(const ShareRecords& before, const LockStep& step) {
  return ids_of(LockWatch(before).observe(step));
}

TEST_CASE("share locks: a fetch locks the lowest available records, within all limits") {
  LockStep step{.kind = Kind::fetch, .member = 7, .returned = both(held), .after = both(held)};
  CHECK(found({10}, step).empty());
  CHECK(found(both(held), step) == "share-illegal-step/delivery");
  CHECK(found({11}, step) == "share-illegal-step/delivery");
  CHECK(found(both({available, 1}), step) == "share-illegal-step/delivery");

  const auto with = [&](auto member, auto value) {
    LockStep changed = step;
    changed.*member = value;
    return found({10}, changed);
  };
  CHECK(with(&LockStep::readable_end, 11) == "share-illegal-step/delivery");
  CHECK(with(&LockStep::member, 8u) == "share-illegal-step/state");
  CHECK(with(&LockStep::lock_duration, 29s) == "share-lock-time/deadline");
  CHECK(with(&LockStep::record_limit, 1) == "share-illegal-step/record-limit");
  CHECK(with(&LockStep::locks_max, 1).empty());
  step.record_limit = 2;
  CHECK(with(&LockStep::locks_max, 1) == "share-illegal-step/window");

  step.after.start = 9;
  CHECK(found({9}, step) == "share-illegal-step/order");
  step.returned = step.after = both({acquired, 5, 7, Time(30s)});
  CHECK(found(both({available, 4}), step) == "share-illegal-step/last-attempt");
}

TEST_CASE("share locks: only the holder acknowledges, and a refusal changes nothing") {
  LockStep step{.kind = Kind::acknowledgement, .member = 7, .acks = {{8, 11}}, .after = {12}};
  CHECK(found(both(held), step).empty());
  CHECK(found(both({acquired, 1, 8, Time(30s)}), step) == "share-illegal-step/not-the-holder");
  CHECK(found(both({acquired, 1, 7, Time(-1s)}), step) == "share-lock-time/overdue");
  step.after = both({accepted, 1});
  CHECK(found(both(held), step) == "share-illegal-step/start");

  step.kind = Kind::refusal;
  step.after = both(held);
  CHECK(found(both(held), step) == "share-illegal-step/holder-refused");
  step.acks = {{10, 12}};
  CHECK(found(both(held), step).empty());
  step.after = {12};
  CHECK(found(both(held), step) == "share-illegal-step/state");
}

TEST_CASE("share locks: a lock ends at its deadline, with its session, or with its record") {
  LockStep step{.kind = Kind::timer, .now = Time(29s), .after = both({available, 1})};
  CHECK(found(both(held), step) == "share-lock-time/state");
  step.now = Time(30s);
  CHECK(found(both(held), step).empty());
  step.delivery_limit = 1;
  CHECK(found(both(held), step) == "share-illegal-step/state");
  step.after = {12};
  CHECK(found(both(held), step).empty());
  step.has_dead_letters = true;
  CHECK(found(both(held), step) == "share-illegal-step/state");

  step = {.kind = Kind::session_end, .member = 7, .after = both({available, 1})};
  CHECK(found(both(held), step).empty());
  step.member = 8;
  CHECK(found(both(held), step) == "share-illegal-step/state");

  step = {.kind = Kind::log_start, .after = {12}, .log_start = 12};
  CHECK(found(both(held), step).empty());
  step.log_start = 11;
  CHECK(found(both(held), step) == "share-illegal-step/state");
}

TEST_CASE("share store: a state changes only as a request with current epochs says") {
  using enum StoreStep::Kind;
  const StoredShare old{3, 5, both({available, 2})};
  const auto after = [&](StoreStep step) {
    step.subject_of = [](const TopicIdPartition&) { return Subject("t-0"); };
    return ids_of(StoreWatch({{p0, old}}).observe(step));
  };
  const auto request = [&](StoreStep::Kind kind, const StoredShare& said,
                           const StoredShare& state) {
    return after({kind, {{p0, said}}, false, {{p0, state}}});
  };
  const StoredShare late{3, 5, both({available, 1})};
  CHECK(request(write, late, old).empty());
  CHECK(request(write, late, late) == "share-store-differs/record");
  CHECK(request(write, {3, 5, {12}}, old) == "share-store-differs/start");
  CHECK(request(write, {2, 5}, old) == "share-stale-epoch/leader");
  CHECK(request(write, {3, 4}, old) == "share-stale-epoch/state");
  CHECK(request(read, {4}, old) == "share-store-differs/epochs");
  CHECK(request(reset, {.records = {0}}, {3, 6, {0}}).empty());
  CHECK(request(reset, {.records = {0}}, {3, 5, {0}}) == "share-stale-epoch/reused");

  CHECK(after({.kind = reset}).empty());
  CHECK(after({.kind = reset, .had_members = true}) == "share-store-differs/not-empty");
  CHECK(after({}) == "share-store-differs/gone");
  CHECK(after({.after = {{p0, old}, {p1, {0, 6, {0}}}}}).empty());
  CHECK(after({.after = {{p0, old}, {p1, {0, 6, {-1}}}}}) == "share-store-differs/start");
}

TEST_CASE("share handover: a start that Kafka does not store excuses no other missing state") {
  HandoverWatch watch;
  watch.allow_unstored_start();
  watch.committed({});
  CHECK(watch.delivered(1, 10, {}).empty());
  CHECK(ids_of(watch.relied_on(1, both({available, 1}))) == "share-not-stored/not-committed");
}

TEST_CASE("share handover: a leader relies only on what is committed, and the next one has it") {
  HandoverWatch watch;
  watch.committed({});
  CHECK(watch.loaded(1, {10}).empty());
  CHECK(ids_of(watch.delivered(1, 10, {})) == "share-not-stored/start");
  watch.committed({10});
  watch.decided(both(held));
  CHECK(watch.relied_on(1, both(held)).empty());

  const ShareRecords released = both({available, 1});
  CHECK(ids_of(watch.written(released)) == "share-store-differs/write");
  watch.decided(released);
  CHECK(watch.written(released).empty());
  CHECK(ids_of(watch.relied_on(1, released)) == "share-not-stored/not-committed");
  watch.committed(released);
  CHECK(watch.loaded(2, released).empty());
  CHECK(watch.loaded(0, {10}).empty());
  CHECK(ids_of(watch.loaded(2, {10})) == "share-not-stored/forgotten");
  CHECK(ids_of(watch.loaded(2, {12})) == "share-store-differs/load");

  watch.confirmed(2, Time(5s));
  CHECK(watch.delivered(1, 10, Time(4s)).empty());
  CHECK(watch.delivered(2, 10, Time(6s)).empty());
  CHECK(ids_of(watch.delivered(1, 10, Time(6s))) == "share-stale-epoch/lease");
}

TEST_CASE("share assignment: new targets cover all partitions, and a heartbeat takes its own") {
  const ShareAssignment before{2, 2, {{"a", {2, 0, {p0, p1}, {p0, p1}, {p0, p1}}}}};
  const auto with = [&](const ShareAssignment::Member& a, std::int32_t epoch = 3) {
    const ShareAssignment after{epoch, epoch, {{"a", a}, {"b", {2, 0, {p0, p1}, {p1}}}}};
    return ids_of(check_share_assignment(before, after, "a"));
  };
  CHECK(with({3, 2, {p0, p1}, {p0}, {p0}}).empty());
  CHECK(with({3, 2, {p0, p1}, {p1}, {p1}}) == "share-illegal-step/targets");
  CHECK(with({3, 2, {p0, p1}, {p0}, {p1}}) == "share-illegal-step/member");
  CHECK(with({3, 0, {p0, p1}, {p0}, {p0}}) == "share-illegal-step/previous-epoch");
  CHECK(with(before.members.at("a"), 2) == "share-illegal-step/group-epoch");
}

}  // namespace faultline::checkers::share_watches_test
