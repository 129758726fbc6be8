// Tests both ends of a fetch: what the leader checks, how the follower handles the response, and
// which replica a consumer is sent to.

#include "broker/replica/replication/fetch_check.h"
#include "broker/replica/replication/follower.h"
#include "broker/replica/replication/read_replica.h"
#include "catch2.h"

using namespace faultline;
using namespace faultline::replication;

namespace {

EpochCache cache_of(std::initializer_list<EpochStart> entries) {
  EpochCache cache;
  for (const EpochStart& entry : entries) cache.assign(entry.epoch, entry.start_offset);
  return cache;
}

FetchResult diverging(std::int32_t epoch, std::int64_t end) {
  FetchResult response;
  response.kind = FetchResult::Kind::diverging;
  response.diverging = {epoch, end};
  return response;
}

}  // namespace

TEST_CASE(
    "fetch: an older epoch is fenced, a newer epoch is unknown, and -1 skips the check (KIP-320)") {
  CHECK(check_epoch(-1, 4) == EpochCheck::current);
  CHECK(check_epoch(4, 4) == EpochCheck::current);
  CHECK(check_epoch(3, 4) == EpochCheck::fenced);
  CHECK(check_epoch(5, 4) == EpochCheck::unknown);
}

TEST_CASE("fetch: the range is checked before divergence") {
  const EpochCache epochs = cache_of({{2, 10}, {4, 20}, {5, 30}});
  using Kind = FetchCheck::Kind;
  // An offset below the log start is out of range, regardless of the epoch.
  CHECK(check_fetch(9, 7, epochs, 10, 40).kind == Kind::out_of_range);
  // The leader's log has no records of this epoch.
  CHECK(check_fetch(35, 7, epochs, 10, 40).kind == Kind::out_of_range);
  CHECK(check_fetch(41, -1, epochs, 10, 40).kind == Kind::out_of_range);
  CHECK(check_fetch(40, 5, epochs, 10, 40) == FetchCheck{});
  CHECK(check_fetch(25, 5, epochs, 10, 40) == FetchCheck{});
  CHECK(check_fetch(41, 5, epochs, 10, 40) == FetchCheck{Kind::diverging, {5, 40}});
  // The follower's epoch 4 extends past the end of the leader's.
  CHECK(check_fetch(31, 4, epochs, 10, 40) == FetchCheck{Kind::diverging, {4, 30}});
  // The leader never had the follower's epoch 3.
  CHECK(check_fetch(20, 3, epochs, 10, 40) == FetchCheck{Kind::diverging, {2, 20}});
  CHECK(check_fetch(31, 4, epochs, 10, 31) == FetchCheck{Kind::diverging, {4, 30}});
}

TEST_CASE(
    "follower: it truncates where the epochs diverge, and asks again if it lacks the leader's "
    "epoch (KIP-101, KIP-279)") {
  const EpochCache epochs = cache_of({{1, 0}, {3, 10}, {6, 20}});
  const FollowerLog log{0, 30, epochs};
  CHECK(truncation_point({6, 25}, log) == 25);  // The leader's epoch 6 ends earlier.
  CHECK(truncation_point({6, 99}, log) == 30);  // The follower's epoch 6 ends earlier.
  CHECK(truncation_point({3, 15}, log) == 15);
  CHECK(truncation_point({3, 25}, log) == 20);
  // The follower has no epoch 5, so it truncates to the end of epoch 3 and asks again.
  CHECK(truncation_point({5, 28}, log) == 20);
  CHECK(truncation_point({2, 4}, log) == 10);
}

TEST_CASE(
    "follower: a fully truncated log fetches with its leader's epoch, but does not claim to hold "
    "it") {
  EpochCache epochs;
  const FollowerLog empty{30, 30, epochs};
  CHECK(notes_epoch_after_cut(empty));
  CHECK_FALSE(notes_epoch_after_cut({0, 0, epochs}));
  CHECK_FALSE(notes_epoch_after_cut({20, 30, epochs}));
  FetchResult response;
  response.kind = FetchResult::Kind::records;
  response.log_start = 20;
  // The follower crashed before it saved the epoch, so its first 30 offsets cannot be compared.
  const FollowerStep anew = Follower(8, 0).check({8, 30, -1}, response, empty);
  REQUIRE(std::holds_alternative<StartOver>(anew));
  CHECK(std::get<StartOver>(anew).offset == 20);
  epochs.assign(7, 30);
  CHECK(Follower(8, 0).position(empty) == FetchPosition{8, 30, 7});
  CHECK(epoch_held(empty, 12) == no_epoch);
  CHECK(epoch_held(empty, 30) == 7);  // All records have been deleted.
  epochs.assign(8, 30);
  CHECK(epoch_held({30, 31, epochs}, 12) == 8);
}

TEST_CASE("follower: a response applies only to the epoch and offset of its request (KAFKA-7786)") {
  const EpochCache epochs = cache_of({{1, 0}});
  const FollowerLog log{0, 5, epochs};
  Follower follower(3, 4);
  const FetchPosition asked = follower.position(log);
  CHECK(asked == FetchPosition{3, 5, 1});
  FetchResult response;
  response.kind = FetchResult::Kind::records;
  CHECK(std::holds_alternative<AppendRecords>(follower.check(asked, response, log)));
  CHECK(std::holds_alternative<IgnoreResponse>(follower.check({2, 5, 1}, response, log)));
  CHECK(std::holds_alternative<IgnoreResponse>(follower.check({3, 4, 1}, response, log)));
  CHECK(std::holds_alternative<IgnoreResponse>(follower.check({2, 5, 1}, diverging(1, 2), log)));
  response.kind = FetchResult::Kind::fenced_leader_epoch;
  CHECK(std::holds_alternative<IgnoreResponse>(follower.check({2, 5, 1}, response, log)));
  CHECK_FALSE(follower.awaits_metadata());
  CHECK(std::holds_alternative<AwaitMetadata>(follower.check(asked, response, log)));
  CHECK(follower.awaits_metadata());
}

TEST_CASE("follower: divergence is detected even after all records are deleted") {
  const EpochCache epochs = cache_of({{5, 100}});
  const FollowerLog emptied{100, 100, epochs};
  Follower follower(9, 100);
  const FetchPosition asked = follower.position(emptied);
  CHECK(asked == FetchPosition{9, 100, 5});
  // The leader was elected uncleanly with a log that ended at 95, and has gone on to 105.
  const FetchCheck found = check_fetch(asked.fetch_offset, asked.last_fetched_epoch,
                                       cache_of({{5, 0}, {9, 95}}), 0, 105);
  REQUIRE(found.kind == FetchCheck::Kind::diverging);
  const FollowerStep step =
      follower.check(asked, diverging(found.diverging.epoch, found.diverging.end_offset), emptied);
  CHECK(std::get<StartOver>(step).offset == 95);
  // This log has always been empty, because its replica led without writing a record.
  const EpochCache entered = cache_of({{3, 0}});
  CHECK(follower.position({0, 0, entered}).last_fetched_epoch == -1);
}

TEST_CASE("follower: the watermark never exceeds the log end, and only truncation lowers it") {
  Follower follower(3, 4);
  follower.appended(6, 9);
  CHECK(follower.high_watermark() == 6);
  follower.appended(8, 5);
  CHECK(follower.high_watermark() == 6);
  follower.truncated(5);
  CHECK(follower.high_watermark() == 5);
}

TEST_CASE(
    "follower: after an out-of-range error, it starts over only if the leader has deleted the "
    "missing records") {
  const EpochCache epochs = cache_of({{1, 2}});
  const FollowerLog log{2, 5, epochs};
  Follower follower(3, 4);
  const FetchPosition asked = follower.position(log);
  FetchResult response;
  response.kind = FetchResult::Kind::out_of_range;
  response.log_start = 9;
  CHECK(std::get<StartOver>(follower.check(asked, response, log)).offset == 9);
  response.log_start = 0;
  CHECK(std::holds_alternative<FetchAgain>(follower.check(asked, response, log)));
  // The truncation point is below the log start, so the follower starts over.
  CHECK(std::get<StartOver>(follower.check(asked, diverging(1, 1), log)).offset == 1);
  CHECK(std::get<TruncateLog>(follower.check(asked, diverging(1, 3), log)).offset == 3);
}

TEST_CASE("follower: it starts over if it diverged before the leader's mid-batch log start") {
  const EpochCache epochs = cache_of({{0, 0}});
  const FollowerLog longer{0, 54, epochs};
  Follower follower(3, 44);
  // Epoch 3 began at 48, but the leader has deleted up to 50 and reports that epoch 0 ends there.
  FetchResult parted = diverging(0, 50);
  parted.log_start = 50;
  CHECK(std::get<StartOver>(follower.check(follower.position(longer), parted, longer)).offset ==
        50);
  // This follower has no records below the leader's log start, so it only truncates.
  const FollowerLog trimmed{50, 54, epochs};
  CHECK(std::get<TruncateLog>(follower.check(follower.position(trimmed), parted, trimmed)).offset ==
        50);

  const FollowerLog shorter{0, 50, epochs};
  FetchResult inside;
  inside.kind = FetchResult::Kind::records;
  inside.log_start = 50;
  inside.first_offset = 48;
  CHECK(std::get<StartOver>(follower.check(follower.position(shorter), inside, shorter)).offset ==
        50);
  inside.first_offset = 50;
  CHECK(std::holds_alternative<AppendRecords>(
      follower.check(follower.position(shorter), inside, shorter)));
  const FollowerLog empty{50, 50, epochs};
  inside.first_offset = 48;
  CHECK(std::holds_alternative<AppendRecords>(
      follower.check(follower.position(empty), inside, empty)));
}

TEST_CASE(
    "read replica: a consumer stays with a leader in its rack, else reads from the most complete "
    "replica there (KIP-392)") {
  const std::vector<ReplicaView> replicas{{1, "a", 0, 100, Time(9s)},
                                          {2, "b", 0, 90, Time(8s)},
                                          {3, "b", 50, 95, Time(5s)},
                                          {4, "b", 0, 90, Time(9s)}};
  CHECK(preferred_read_replica("b", 60, replicas) == 3);
  // Replica 3 has deleted this offset, and replica 4 was caught up more recently than replica 2.
  CHECK(preferred_read_replica("b", 40, replicas) == 4);
  CHECK_FALSE(preferred_read_replica("b", 99, replicas).has_value());
  CHECK_FALSE(preferred_read_replica("a", 40, replicas).has_value());
  CHECK_FALSE(preferred_read_replica("c", 40, replicas).has_value());
  CHECK_FALSE(preferred_read_replica("", 40, replicas).has_value());
}
