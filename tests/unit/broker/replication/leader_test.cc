// Tests each rule of a leader's decisions.

#include "broker/replica/replication/leader.h"

#include "base/random.h"
#include "catch2.h"

using namespace faultline;
using namespace faultline::replication;

namespace {

constexpr Duration lag = 30s;

/// Broker 1 leads a partition in epoch 7. The replicas are brokers 1, 2 and 3, with broker epochs
/// 11, 12 and 13.
struct Fixture {
  explicit Fixture(std::int32_t min_insync = 2, BrokerIds isr = {1, 2, 3})
      : min_insync_replicas(min_insync),
        leader(config(min_insync), {1, 7, 20, {1, 2, 3}, std::move(isr)}, brokers, 5, 3, {0, 5, 5},
               now) {}

  static LeaderConfig config(std::int32_t min_insync) {
    LeaderConfig config;
    config.self = 1;
    config.min_insync_replicas = min_insync;
    config.lag_time_max = lag;
    return config;
  }
  LeaderEffects fetch(BrokerId from, std::int64_t offset) {
    LeaderEffects effects =
        leader.fetched({from, 10 + from, offset, 0}, ReadOutcome::done, log, now);
    leader.check_invariants();
    return effects;
  }
  LeaderEffects respond(IsrResponse::Kind kind, std::int32_t partition_epoch = 0,
                        BrokerIds isr = {}, std::int32_t decided_by = 0) {
    return leader.on_response({leader.isr().in_flight().value_or(0), kind, 7, partition_epoch,
                               std::move(isr), decided_by},
                              now);
  }
  LeaderEffects learn(const PartitionState& state) {
    return leader.learned(state, min_insync_replicas, now);
  }

  std::int32_t min_insync_replicas;  // The value in the leader's metadata.
  Time now = Time(100s);
  BrokerStatuses brokers{{1, {11, false, false}}, {2, {12, false, false}}, {3, {13, false, false}}};
  LeaderLog log{0, 5, 5};
  Leader leader;
};

BrokerIds members(const std::optional<IsrProposal>& proposal) {
  BrokerIds ids;
  if (proposal) {
    for (const IsrMember& member : proposal->isr) ids.push_back(member.broker);
  }
  return ids;
}

}  // namespace

TEST_CASE(
    "watermark: it is the least of the leader's durable end and the fetch offsets of the ISR, and "
    "never falls") {
  Fixture f;
  f.log = {0, 8, 10};
  CHECK_FALSE(f.fetch(2, 9).watermark_moved);  // Broker 3 has not fetched yet.
  CHECK(f.leader.high_watermark() == 3);
  CHECK(f.fetch(3, 10).watermark_moved);
  CHECK(f.leader.high_watermark() == 8);  // The leader counts only its durable records.
  f.log = {0, 10, 10};
  CHECK(f.leader.log_moved(f.log, f.now).watermark_moved);
  CHECK(f.leader.high_watermark() == 9);
  f.fetch(2, 4);  // An older fetch arrives late.
  CHECK(f.leader.high_watermark() == 9);
}

TEST_CASE("watermark: it does not advance while the committed ISR is below the minimum") {
  Fixture f(2, {1});
  CHECK_FALSE(f.leader.log_moved({0, 9, 9}, f.now).watermark_moved);
  CHECK_FALSE(f.leader.enough_replicas());
  CHECK(f.learn({1, 7, 21, {1, 2, 3}, {1, 2}}).isr_changed);
  CHECK(f.leader.enough_replicas());
}

TEST_CASE("watermark: min.insync.replicas is capped at the number of replicas") {
  CHECK(effective_min_isr(5, 3) == 3);
  CHECK(effective_min_isr(0, 3) == 1);
  CHECK(effective_min_isr(2, 3) == 2);
}

TEST_CASE(
    "watermark: it waits for a caught-up follower that may join, but not for a fenced follower") {
  Fixture f(1, {1, 2});
  f.log = {0, 5, 5};
  f.fetch(3, 5);
  f.log = {0, 9, 9};
  f.fetch(2, 9);
  CHECK(f.leader.high_watermark() == 5);
  f.brokers[3].fenced = true;
  f.learn(f.leader.isr().committed());
  f.respond(IsrResponse::Kind::ineligible_replica);
  CHECK(f.leader.high_watermark() == 9);
}

TEST_CASE(
    "watermark: it waits for a caught-up replica even while another ISR proposal is pending") {
  Fixture f(1, {1});
  CHECK(members(f.fetch(2, 5).propose) == BrokerIds{1, 2});
  CHECK_FALSE(f.fetch(3, 5).propose.has_value());  // one proposal at a time
  CHECK_FALSE(f.leader.isr().in_maximal(3));
  f.log = {0, 9, 9};
  f.leader.log_moved(f.log, f.now);
  f.fetch(2, 9);
  CHECK(f.leader.high_watermark() == 5);
  f.fetch(3, 8);
  CHECK(f.leader.high_watermark() == 8);
}

TEST_CASE(
    "low watermark: it is the lowest log start among the leader, the ISR and all live brokers") {
  Fixture f(1, {1, 2});
  f.log = {4, 9, 9};
  const auto fetch_from = [&](BrokerId from, std::int64_t offset, std::int64_t start) {
    f.leader.fetched({from, 10 + from, offset, start}, ReadOutcome::done, f.log, f.now);
    return f.leader.low_watermark();
  };
  CHECK(fetch_from(2, 9, 3) == std::nullopt);  // 3 is alive, and has not fetched yet
  CHECK(fetch_from(3, 7, 2) == 2);
  CHECK(fetch_from(3, 7, 4) == 3);
  CHECK(fetch_from(2, 9, 5) == 4);
  fetch_from(3, 7, 0);
  f.brokers[3].fenced = true;
  CHECK(f.leader.low_watermark() == 4);
  fetch_from(2, 9, 1);
  f.brokers[2].fenced = true;  // Broker 2 is still in the ISR.
  CHECK(f.leader.low_watermark() == 1);
}

TEST_CASE(
    "low watermark: below the minimum ISR all replicas count, since former members may be "
    "elected") {
  Fixture f(2, {1, 2});
  f.log = {4, 9, 9};
  f.leader.fetched({2, 12, 9, 3}, ReadOutcome::done, f.log, f.now);
  f.leader.fetched({3, 13, 9, 4}, ReadOutcome::done, f.log, f.now);
  f.brokers[2].fenced = true;
  f.learn({1, 7, 21, {1, 2, 3}, {1}});
  CHECK(f.leader.low_watermark() == 3);
  f.learn({1, 7, 22, {1, 2, 3}, {1, 3}});  // Broker 2 is no longer eligible to lead.
  CHECK(f.leader.low_watermark() == 4);
}

TEST_CASE("isr: a follower cannot join while it still has explicitly deleted records") {
  Fixture f(1, {1, 2});
  f.log = {4, 5, 5};
  CHECK_FALSE(f.leader.fetched({3, 13, 5, 3}, ReadOutcome::done, f.log, f.now).propose.has_value());
  CHECK(members(f.leader.fetched({3, 13, 5, 4}, ReadOutcome::done, f.log, f.now).propose) ==
        BrokerIds{1, 2, 3});
}

TEST_CASE("watermark: it waits for replicas whose addition or removal is only proposed") {
  Fixture f(1, {1, 2});
  const LeaderEffects joined = f.fetch(3, 5);
  CHECK(members(joined.propose) == BrokerIds{1, 2, 3});
  CHECK(joined.propose->isr.back() == IsrMember{3, 13});
  CHECK(f.leader.isr().maximal() == BrokerIds{1, 2, 3});
  f.respond(IsrResponse::Kind::accepted, 21, {1, 2, 3});

  f.log = {0, 9, 9};
  f.leader.log_moved(f.log, f.now);
  f.now += lag + 1ms;
  f.fetch(2, 9);
  CHECK(f.leader.isr().maximal() == BrokerIds{1, 2, 3});
  CHECK(f.leader.high_watermark() == 5);
  f.respond(IsrResponse::Kind::accepted, 22, {1, 2});
  CHECK(f.leader.high_watermark() == 9);
}

TEST_CASE("rest: only a follower that repeats its fetch at the committed end is at rest") {
  Fixture f(2, {1, 2});
  CHECK_FALSE(f.leader.is_at_rest({2, 12, 5, 0}));  // it has not fetched yet
  f.fetch(2, 5);
  CHECK(f.leader.is_at_rest({2, 12, 5, 0}));
  CHECK_FALSE(f.leader.is_at_rest({2, 12, 5, 1}));
  CHECK_FALSE(f.leader.is_at_rest({2, 13, 5, 0}));
  f.fetch(3, 5);
  CHECK(f.leader.is_at_rest({3, 13, 5, 0}));  // The controller has yet to respond.
  f.respond(IsrResponse::Kind::ineligible_replica);
  CHECK_FALSE(f.leader.is_at_rest({3, 13, 5, 0}));  // Its fetches must trigger new proposals.
  f.fetch(3, 5);
  f.log = {0, 9, 9};
  f.fetch(2, 9);
  // The leader needs broker 2's fetches to notice that broker 3 lags.
  CHECK_FALSE(f.leader.is_at_rest({2, 12, 9, 0}));
  f.fetch(3, 9);
  CHECK(f.leader.is_at_rest({2, 12, 9, 0}));
  f.fetch(2, 5);  // An older fetch arrives late.
  CHECK_FALSE(f.leader.is_at_rest({2, 12, 9, 0}));
}

TEST_CASE("rest: repeating the fetch of a follower that may rest would change nothing for it") {
  int rests_outside_isr = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    RandomStream random = RandomSource(seed).stream("inputs");
    Fixture f;
    for (std::int32_t step = 0; step < 100; ++step) {
      const auto follower = static_cast<BrokerId>(random.between(2, 3));
      const BrokerIds isr = random.chance({2, 3}) ? BrokerIds{1, follower} : BrokerIds{1, 2, 3};
      f.now += random.between(Duration(0), lag / 2);
      switch (random.below(8)) {
        case 0: f.log.durable_end = ++f.log.end; break;
        case 1: f.respond(static_cast<IsrResponse::Kind>(random.below(4)), 21 + step, isr); break;
        case 2: f.learn({1, 7, 21 + step, {1, 2, 3}, isr}); break;
        case 3:
          f.brokers[follower].fenced = !f.brokers[follower].fenced;
          f.learn(f.leader.isr().committed());
          break;
        default: f.fetch(follower, f.log.end);
      }
      f.leader.log_moved(f.log, f.now);

      for (const BrokerId id : {2, 3}) {
        if (!f.leader.may_rest(id)) continue;
        const FollowerFetch same{id, 10 + id, f.log.end, 0};
        REQUIRE(f.leader.is_at_rest(same));
        const LeaderEffects effects =
            Leader(f.leader).fetched(same, ReadOutcome::done, f.log, f.now + 10 * lag);
        REQUIRE_FALSE(effects.watermark_moved);
        if (contains(f.leader.isr().committed().isr, id)) continue;
        ++rests_outside_isr;
        REQUIRE_FALSE(contains(members(effects.propose), id));
      }
    }
  }
  CHECK(rests_outside_isr > 1000);
}

TEST_CASE("rest: a leader that needs no ticks would do nothing at any later tick") {
  int rests = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    RandomStream random = RandomSource(seed).stream("inputs");
    Fixture f;
    for (std::int32_t step = 0; step < 100; ++step) {
      const auto follower = static_cast<BrokerId>(random.between(2, 3));
      const BrokerIds isr = random.chance({1, 3}) ? BrokerIds{1, follower} : BrokerIds{1, 2, 3};
      f.now += random.between(Duration(0), lag / 2);
      switch (random.below(12)) {
        case 0: ++f.log.end; break;
        case 1: f.fetch(follower, f.log.end - 1); break;
        case 2: f.leader.tick(f.now); break;
        case 3: f.respond(static_cast<IsrResponse::Kind>(random.below(4)), 21 + step, isr); break;
        case 4: f.learn({1, 7, 21 + step, {1, 2, 3}, isr}); break;
        case 5: f.leader.cannot_write(follower, f.now); break;
        case 6:
        case 7: f.log.durable_end = f.log.end; break;
        default: f.fetch(follower, f.log.end);
      }
      f.leader.log_moved(f.log, f.now);
      if (f.leader.needs_ticks()) continue;

      ++rests;
      for (const Duration later : {Duration(0), 10 * lag}) {
        const LeaderEffects effects = Leader(f.leader).tick(f.now + later);
        REQUIRE_FALSE(effects.propose.has_value());
        REQUIRE_FALSE(effects.watermark_moved);
      }
    }
  }
  CHECK(rests > 1000);
}

TEST_CASE("rest: the lag of a follower at rest is measured from its session's last request") {
  Fixture f;
  f.fetch(2, 5);
  f.fetch(3, 5);
  f.now += 1h;
  f.leader.rested_until({2, 12, 5, 0}, f.now);
  f.leader.rested_until({3, 13, 5, 0}, f.now - 20s);
  f.leader.rested_until({3, 13, 4, 0}, f.now);  // This is not the follower's position.
  f.leader.log_moved({0, 9, 9}, f.now);
  CHECK_FALSE(f.leader.tick(f.now).propose.has_value());
  CHECK(members(f.leader.tick(f.now + 11s).propose) == BrokerIds{1, 2});
}

TEST_CASE(
    "ISR: a follower is caught up if it reaches the log end as of this fetch or its previous "
    "fetch") {
  Fixture f;
  f.log = {0, 10, 10};
  f.fetch(2, 8);
  f.now += 20s;
  f.log = {0, 20, 20};
  f.fetch(2, 10);  // This was the log end 20 s ago, so it was caught up as of then.
  CHECK(f.leader.followers().at(2).caught_up_at() == Time(100s));
  f.now += 11s;
  f.fetch(3, 20);
  CHECK(members(f.leader.tick(f.now).propose).empty());  // one proposal at a time
  CHECK_FALSE(f.leader.isr().in_maximal(4));
  CHECK(f.leader.isr().in_flight().has_value());  // Broker 3's fetch triggered the proposal.
}

TEST_CASE("ISR: a follower that lags leaves at the deadline, not before") {
  Fixture f;
  f.fetch(2, 5);
  f.fetch(3, 5);
  f.log = {0, 6, 6};
  f.leader.log_moved(f.log, f.now);
  f.fetch(2, 6);
  const Time due = f.now + lag + 1ns;
  CHECK_FALSE(f.leader.tick(due - 1ns).propose.has_value());
  CHECK(members(f.leader.tick(due).propose) == BrokerIds{1, 2});
}

TEST_CASE(
    "ISR: a follower joins only if it has reached the watermark and the epoch start, and its "
    "incarnation is known and active") {
  Fixture f(1, {1});
  CHECK_FALSE(f.fetch(3, 4).propose.has_value());  // the epoch starts at 5
  f.brokers[3].shutting_down = true;
  CHECK_FALSE(f.fetch(3, 5).propose.has_value());
  f.brokers[3].shutting_down = false;
  f.brokers[3].epoch = 12;  // The metadata lag behind the broker's real epoch.
  CHECK_FALSE(f.fetch(3, 5).propose.has_value());
  f.brokers[3].epoch = 13;
  CHECK(f.fetch(3, 5).propose.has_value());
}

TEST_CASE("ISR: a follower removed after the election must reach the epoch start to rejoin") {
  Fixture f;
  f.learn({1, 7, 21, {1, 2, 3}, {1, 2}});
  REQUIRE(f.leader.high_watermark() == 3);
  // Offset 4 is above this leader's watermark, but the true watermark may be 5.
  CHECK_FALSE(f.fetch(3, 4).propose.has_value());
  CHECK(members(f.fetch(3, 5).propose) == BrokerIds{1, 2, 3});
}

TEST_CASE("ISR: fetches by an earlier incarnation do not count for the current incarnation") {
  Fixture f;
  f.fetch(2, 5);
  f.brokers[2].epoch = 99;
  CHECK_FALSE(f.leader.knows({2, 12, 5, 0}));
  f.learn(f.leader.isr().committed());
  CHECK_FALSE(f.leader.followers().at(2).log_end().has_value());
  CHECK_FALSE(f.leader.knows({4, 14, 5, 0}));
}

TEST_CASE(
    "ISR: only INELIGIBLE_REPLICA withdraws a proposal; after other errors it counts until newer "
    "metadata arrives") {
  Fixture f(1, {1, 2});
  f.fetch(3, 5);
  SECTION("ineligible") {
    f.respond(IsrResponse::Kind::ineligible_replica);
    CHECK(f.leader.isr().maximal() == BrokerIds{1, 2});
  }
  SECTION("refused") {
    CHECK_FALSE(f.respond(IsrResponse::Kind::refused).propose.has_value());
    CHECK(f.leader.isr().maximal() == BrokerIds{1, 2, 3});
    CHECK_FALSE(f.fetch(3, 5).propose.has_value());
    f.learn({1, 7, 21, {1, 2, 3}, {1, 2}});
    CHECK(f.leader.isr().maximal() == BrokerIds{1, 2, 3});  // proposed again
    CHECK(f.leader.isr().in_flight().has_value());
  }
  SECTION(
      "an acceptance of an earlier partition epoch, or in another leader epoch, changes nothing") {
    f.respond(IsrResponse::Kind::accepted, 19, {1});
    CHECK(f.leader.isr().committed().isr == BrokerIds{1, 2});
    CHECK(f.leader.isr().committed().partition_epoch == 20);
    CHECK(f.leader.isr().maximal() == BrokerIds{1, 2, 3});
  }
  SECTION(
      "lost, sent again, ineligible: a copy may still be accepted, so that a further change is "
      "asked for") {
    const LeaderEffects again = f.respond(IsrResponse::Kind::retriable);
    CHECK(members(again.propose) == BrokerIds{1, 2, 3});
    f.brokers[3].fenced = true;
    f.respond(IsrResponse::Kind::ineligible_replica);
    CHECK(f.leader.isr().maximal() == BrokerIds{1, 2, 3});
    CHECK(members(f.leader.tick(f.now).propose) == BrokerIds{1, 2});
    f.respond(IsrResponse::Kind::accepted, 21, {1, 2});
    CHECK(f.leader.isr().maximal() == BrokerIds{1, 2});
  }
  SECTION("ineligible, after the way to the controller has sent it twice: the same") {
    IsrResponse response;
    response.number = *f.leader.isr().in_flight();
    response.kind = IsrResponse::Kind::ineligible_replica;
    response.repeated = true;
    f.brokers[3].fenced = true;
    f.leader.on_response(response, f.now);
    CHECK(f.leader.isr().maximal() == BrokerIds{1, 2, 3});
    CHECK(members(f.leader.tick(f.now).propose) == BrokerIds{1, 2});
  }
  SECTION("overtaken by metadata: the response ends the request all the same (KAFKA-12751)") {
    f.learn({1, 7, 21, {1, 2, 3}, {1, 2, 3}});
    CHECK(f.leader.isr().in_flight().has_value());
    f.respond(IsrResponse::Kind::accepted, 21, {1, 2, 3});
    CHECK(f.leader.isr().may_propose());
  }
}

TEST_CASE("fetch: a failed read does not update the follower's state (KAFKA-8400)") {
  Fixture f;
  f.fetch(2, 4);
  f.leader.fetched({2, 12, 5, 0}, ReadOutcome::failed, f.log, f.now + 1s);
  CHECK(f.leader.followers().at(2).log_end() == 4);
}

TEST_CASE("acks=all: a write waits, succeeds, or fails for too few replicas or a new epoch") {
  Fixture f;
  const std::int32_t epoch = f.leader.leader_epoch();
  CHECK(f.leader.completion_of(epoch, 6) == Completion::waiting);
  f.log = {0, 6, 6};
  f.leader.log_moved(f.log, f.now);
  f.fetch(2, 6);
  f.fetch(3, 6);
  CHECK(f.leader.completion_of(epoch, 6) == Completion::done);
  CHECK(f.leader.completion_of(epoch - 1, 6) == Completion::not_leader_or_follower);
  f.learn({1, 7, 21, {1, 2, 3}, {1}});
  CHECK(f.leader.completion_of(epoch, 6) == Completion::not_enough_replicas_after_append);
}

TEST_CASE(
    "acks=all: the minimum ISR in the controller's response applies until the metadata catches "
    "up") {
  Fixture f(1);
  f.log = {0, 6, 6};
  f.leader.log_moved(f.log, f.now);
  f.fetch(2, 6);
  f.now += lag + 1s;
  CHECK(members(f.fetch(2, 6).propose) == BrokerIds{1, 2});  // Broker 3 never fetched.
  f.respond(IsrResponse::Kind::accepted, 24, {1, 2}, 3);
  CHECK_FALSE(f.leader.enough_replicas());
  // The minimum was raised twice before the controller decided. Only the first change arrives here.
  f.min_insync_replicas = 2;
  f.learn({1, 7, 22, {1, 2, 3}, {1, 2, 3}});
  CHECK_FALSE(f.leader.enough_replicas());
  f.log = {0, 8, 8};
  f.fetch(2, 8);
  CHECK(f.leader.high_watermark() == 3);
  // The minimum has since been lowered again.
  CHECK(f.learn({1, 7, 24, {1, 2, 3}, {1, 2}}).isr_changed);
  CHECK(f.leader.enough_replicas());
  CHECK(f.leader.high_watermark() == 8);
}

TEST_CASE(
    "acks=all: the minimum ISR in a response is ignored if the metadata has already caught up") {
  Fixture f(2);
  f.now += lag + 1s;
  REQUIRE(members(f.fetch(2, 5).propose) == BrokerIds{1, 2});
  f.learn({1, 7, 21, {1, 2, 3}, {1, 2}});
  f.min_insync_replicas = 1;
  f.learn({1, 7, 22, {1, 2, 3}, {1}});
  CHECK(f.leader.enough_replicas());
  f.respond(IsrResponse::Kind::accepted, 21, {1, 2}, 2);
  CHECK(f.leader.enough_replicas());
}

TEST_CASE(
    "ListOffsets: the latest offset is not known before the watermark has reached the epoch's "
    "start (KIP-207)") {
  Fixture f;
  CHECK_FALSE(f.leader.latest_offset_known());
  f.fetch(2, 5);
  f.fetch(3, 5);
  CHECK(f.leader.latest_offset_known());
}

TEST_CASE(
    "isr: a follower that cannot write leaves as soon as it lacks a record, and joins again when "
    "it has caught up") {
  Fixture f;
  f.fetch(2, 5);
  f.fetch(3, 5);
  CHECK_FALSE(f.leader.cannot_write(3, f.now).propose);

  f.fetch(3, 5);
  f.log = {0, 9, 9};
  f.fetch(2, 9);
  CHECK(members(f.leader.cannot_write(3, f.now).propose) == BrokerIds{1, 2});
  CHECK(f.leader.high_watermark() == 5);  // The controller has not agreed yet.
  f.respond(IsrResponse::Kind::accepted, 21, {1, 2});
  CHECK(f.leader.high_watermark() == 9);

  CHECK_FALSE(f.fetch(3, 5).propose);
  CHECK(members(f.fetch(3, 9).propose) == BrokerIds{1, 2, 3});
}
