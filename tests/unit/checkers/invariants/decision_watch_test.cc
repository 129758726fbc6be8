// Tests the checks that compare each controller decision with the previous decision. Each forbidden
// decision is paired with the closest allowed decision.
#include "checkers/invariants/decision_watch.h"

#include "catch2.h"
#include "has_only.h"

using namespace faultline::checkers;

namespace {

const PartitionView led{.partition = "t-0",
                        .leader = 1,
                        .leader_epoch = 3,
                        .partition_epoch = 7,
                        .replicas = {1, 2, 3},
                        .isr = {1, 2},
                        .elr = {3}};

const DecisionWatch::Brokers all_there{{1, {.node = 1, .epoch = 11, .fenced = false}},
                                       {2, {.node = 2, .epoch = 12, .fenced = false}},
                                       {3, {.node = 3, .epoch = 13, .fenced = false}}};

PartitionView next_of(const PartitionView& before) {
  PartitionView after = before;
  ++after.partition_epoch;
  return after;
}

PartitionView elected(std::int32_t leader, const PartitionView& before) {
  PartitionView after = next_of(before);
  after.leader = leader;
  after.isr = {leader};
  after.elr = {};
  ++after.leader_epoch;
  return after;
}

PartitionView leaderless() {
  PartitionView view = led;
  view.leader = -1;
  view.isr = {};
  view.elr = {2};
  view.last_known = {3};
  return view;
}

std::vector<Finding> decided(const PartitionView& before, const PartitionView& after,
                             bool unclean_allowed = false) {
  return DecisionWatch().decided(before, after, all_there, unclean_allowed);
}

}  // namespace

TEST_CASE("decision watch: every change has a partition epoch of its own") {
  CHECK(decided(led, next_of(led)).empty());
  has_only(decided(led, led), anomaly::partition_epoch_reused);
}

TEST_CASE(
    "decision watch: an elected replica has all records, or the election is marked as unclean") {
  CHECK(decided(leaderless(), elected(2, leaderless())).empty());
  PartitionView longest = elected(1, leaderless());
  has_only(decided(leaderless(), longest), anomaly::elected_unheard);
  longest.recovering = true;
  CHECK(decided(leaderless(), longest).empty());
}

TEST_CASE(
    "decision watch: without unclean elections, choosing the longest log waits for all candidates "
    "to return") {
  PartitionView longest = elected(1, leaderless());
  longest.recovering = true;
  DecisionWatch::Brokers brokers = all_there;
  brokers.at(3).fenced = true;
  has_only(DecisionWatch().decided(leaderless(), longest, brokers, false),
           anomaly::elected_unheard);
  CHECK(DecisionWatch().decided(leaderless(), longest, brokers, true).empty());
}

TEST_CASE("decision watch: only a live replica joins the ISR, at a leader's request") {
  PartitionView after = next_of(led);
  after.isr = {1, 2, 3};
  after.elr = {};
  CHECK(decided(led, after).empty());
  DecisionWatch::Brokers brokers = all_there;
  brokers.at(3).shutting_down = true;
  has_only(DecisionWatch().decided(led, after, brokers, false), anomaly::admitted_unheard);
  PartitionView together = elected(2, leaderless());
  together.isr = {2, 3};
  has_only(decided(leaderless(), together), anomaly::admitted_unheard);
}

TEST_CASE("decision watch: an eligible replica was in the ISR") {
  PartitionView before = led;
  before.elr = {};
  PartitionView after = next_of(before);
  after.isr = {1};
  after.elr = {2};
  CHECK(decided(before, after).empty());
  after.elr = {2, 3};
  has_only(decided(before, after), anomaly::admitted_unheard);
}

TEST_CASE("decision watch: a leader epoch belongs to one incarnation of one broker") {
  DecisionWatch watch;
  PartitionView after = next_of(led);
  CHECK(watch.decided(led, after, all_there, false).empty());
  DecisionWatch::Brokers brokers = all_there;
  brokers.at(1).epoch = 20;
  has_only(watch.decided(after, next_of(after), brokers, false), anomaly::led_twice);
}

TEST_CASE(
    "decision watch: a new incarnation loses its leaderships, and with a new disk also its "
    "eligibility") {
  const BrokerView before{.node = 2, .epoch = 12, .disk = 5};
  const BrokerView after{.node = 2, .epoch = 20, .disk = 5};
  PartitionView partition = led;
  CHECK(DecisionWatch().registered(&before, after, std::vector{partition}).empty());
  partition.leader = 2;
  has_only(DecisionWatch().registered(&before, after, std::vector{partition}),
           anomaly::incarnation_kept);
  const BrokerView elsewhere{.node = 3, .epoch = 20, .disk = 6};
  has_only(DecisionWatch().registered(&before, elsewhere, std::vector{led}),
           anomaly::incarnation_kept);
}

TEST_CASE("decision watch: a replica with a damaged log is ineligible until it has caught up") {
  has_only(DecisionWatch::reported_damage(2, 20, led), anomaly::damage_kept_standing);
  has_only(DecisionWatch::reported_damage(3, 20, led), anomaly::damage_kept_standing);
  PartitionView without = led;
  without.elr = {};
  CHECK(DecisionWatch::reported_damage(3, 20, without).empty());
}

TEST_CASE(
    "decision watch: a leader's view of a partition epoch matches the controller's decision") {
  DecisionWatch watch;
  PartitionView after = next_of(led);
  after.isr = {1};
  REQUIRE(watch.decided(led, after, all_there, false).empty());
  CHECK(watch.believed(1, after).empty());
  PartitionView belief = after;
  belief.isr = {1, 2};
  has_only(watch.believed(1, belief), anomaly::leader_misinformed);
  // A newer epoch is allowed, because the watch may not have seen its decision yet.
  belief.partition_epoch = after.partition_epoch + 1;
  CHECK(watch.believed(1, belief).empty());
}

TEST_CASE("decision watch: broker epochs increase, and producer ids are allocated only once") {
  DecisionWatch watch;
  CHECK(watch.registered(nullptr, {.node = 2, .epoch = 20}, {}).empty());
  has_only(watch.registered(nullptr, {.node = 3, .epoch = 20}, {}),
           anomaly::broker_epoch_went_back);
  CHECK(watch.gave_producer_ids(1000).empty());
  CHECK(watch.gave_producer_ids(2000).empty());
  has_only(watch.gave_producer_ids(2000), anomaly::producer_ids_reused);
}

TEST_CASE(
    "decision watch: a new member of the ISR is the incarnation that the leader has proposed") {
  PartitionView grown = next_of(led);
  grown.isr = {1, 2, 3};
  CHECK(DecisionWatch::admitted(led, grown, all_there, [](std::int64_t epoch) {
          return epoch == 13;
        }).empty());
  const auto earlier = [](std::int64_t epoch) { return epoch == 5; };
  has_only(DecisionWatch::admitted(led, grown, all_there, earlier), anomaly::admitted_unheard);
  CHECK(DecisionWatch::admitted(led, elected(3, led), all_there, earlier).empty());
}

TEST_CASE("decision watch: the ELR ends when the ISR suffices, or when the minimum is lowered") {
  faultline::checkers::DecisionWatch watch;
  const faultline::checkers::PartitionView alone{
      .partition = "t-0", .replicas = {1, 2, 3}, .isr = {1}, .elr = {2}};
  CHECK(watch.eligible(alone, 2).empty());
  CHECK(watch.eligible(alone, 3).empty());
  CHECK(ids_of(watch.eligible(alone, 2)) == "stale-elr/minimum-lowered");
  CHECK(ids_of(watch.eligible(alone, 1)) == "stale-elr/isr-suffices");
}
