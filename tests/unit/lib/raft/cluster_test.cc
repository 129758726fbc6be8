// Tests healthy clusters with a single fault each, following the scenarios of the Raft paper and
// thesis. The oracle checks every step.
#include <set>

#include "catch2.h"
#include "world.h"

using namespace faultline;
using namespace faultline::raft;
using namespace faultline::raft::testing;

namespace {

#define REQUIRE_SOUND(world)                                  \
  do {                                                        \
    if ((world).violation()) FAIL((world).violation()->what); \
  } while (false)

/// Commits `count` commands on the current leader. Returns: the leader.
int commit_some(World& world, int count) {
  const int leader = world.run_until_leader();
  REQUIRE(leader >= 0);
  for (int i = 0; i < count; ++i) {
    const ProposalOutcome outcome = world.propose(leader, "command");
    REQUIRE(outcome.rejection == Rejection::none);
    world.run_for(20ms);
    REQUIRE(world.oracle().committed_end() >= outcome.last.index);
  }
  REQUIRE_SOUND(world);
  return leader;
}

bool all_have(World& world, Index index) {
  for (int i = 0; i < world.size(); ++i) {
    if (!world.up(i) || world.core(i).commit_index() < index) return false;
  }
  return true;
}

int other_than(int node) { return node == 0 ? 1 : 0; }

bool refused(const ProposalOutcome& outcome, Rejection why) { return outcome.rejection == why; }

/// Asks twice, as an operator does: the leader adds a voter only after it has heard from it.
Rejection let_vote(World& world, int leader, int node) {
  (void)world.ask(leader, AddVoter{world.voter(node)});
  world.run_for(20ms);
  return world.ask(leader, AddVoter{world.voter(node)}).rejection;
}

/// Asks for a removal, and lets the voters respond. The next request then decides.
void ask_to_remove(World& world, int leader, const ReplicaKey& voter) {
  REQUIRE(refused(world.ask(leader, RemoveVoter{voter}), Rejection::awaiting_responses));
  world.run_for(20ms);
}

Rejection take_vote(World& world, int leader, const ReplicaKey& voter) {
  ask_to_remove(world, leader, voter);
  return world.ask(leader, RemoveVoter{voter}).rejection;
}

}  // namespace

TEST_CASE(
    "raft 5.2: three voters, the leader is cut off, a second is elected and the first resigns") {
  World world({.seed = 1});
  const int first = commit_some(world, 3);
  world.isolate(first);
  world.run_for(150ms + 40ms);
  // The wait covers 1.5 election timeouts (KAFKA-15489), plus one heartbeat that still got a
  // response.
  CHECK_FALSE(world.core(first).leads());
  const int second = world.run_until_leader();
  REQUIRE(second >= 0);
  CHECK(second != first);
  world.heal();
  commit_some(world, 3);
  world.run_for(100ms);
  CHECK(all_have(world, world.oracle().committed_end()));
  REQUIRE_SOUND(world);
}

TEST_CASE("thesis 9.6: a follower that was cut off for long returns without an election") {
  World world({.seed = 2});
  const int leader = commit_some(world, 1);
  const Term term = world.core(leader).term();
  world.isolate(other_than(leader));
  world.run_for(3s);
  CHECK(world.core(other_than(leader)).term() == term);
  world.heal();
  world.run_for(1s);
  CHECK(world.core(leader).leads());
  CHECK(world.core(leader).term() == term);
  REQUIRE_SOUND(world);
}

TEST_CASE("raft 5.3: a leader's unreplicated entries yield to those of its successor") {
  World world({.seed = 3});
  const int first = commit_some(world, 2);
  world.isolate(first);
  for (int i = 0; i < 5; ++i) CHECK(world.propose(first, "lost").rejection == Rejection::none);
  world.run_for(1s);
  commit_some(world, 2);
  world.heal();
  world.run_for(1s);
  CHECK(all_have(world, world.oracle().committed_end()));
  REQUIRE_SOUND(world);
}

TEST_CASE("raft 5.1: all voters lose power at once, and nothing that was committed is lost") {
  World world({.seed = 4, .voters = 5});
  for (int round = 0; round < 10; ++round) {
    commit_some(world, 2);
    for (int i = 0; i < 5; ++i) world.crash(i);
    for (int i = 0; i < 5; ++i) world.restart(i);
  }
  CHECK(world.oracle().committed_end() >= Index(30));
  REQUIRE_SOUND(world);
}

TEST_CASE(
    "thesis 3.10: leadership is handed over without an election timeout, and no proposal is taken "
    "meanwhile") {
  World world({.seed = 5});
  const int first = commit_some(world, 2);
  const int target = other_than(first);
  CHECK(refused(world.ask(first, TransferLeadership{world.node(target).key}), Rejection::none));
  CHECK(refused(world.propose(first, "late"), Rejection::transferring));
  world.run_for(50ms);
  CHECK(world.core(target).leads());
  REQUIRE_SOUND(world);
}

TEST_CASE("thesis 3.10: a leader whose successor does not respond goes on") {
  World world({.seed = 6});
  const int leader = commit_some(world, 1);
  const int target = other_than(leader);
  world.crash(target);
  CHECK(refused(world.ask(leader, TransferLeadership{world.node(target).key}), Rejection::none));
  world.run_for(250ms);
  CHECK(refused(world.propose(leader, "goes on"), Rejection::none));
  CHECK(refused(world.ask(leader, TransferLeadership{ReplicaKey{NodeId(9), {}}}),
                Rejection::not_a_voter));
}

TEST_CASE(
    "thesis 3.10: without a given successor, a leader picks a running voter that is not leaving") {
  for (const bool first_is_gone : {false, true}) {
    World world({.seed = 14});
    const int leader = commit_some(world, 2);
    world.run_for(50ms);  // Let all nodes catch up.
    const int one = other_than(leader);
    const int other = 3 - leader - one;
    const int gone = first_is_gone ? one : other;
    const int there = first_is_gone ? other : one;
    world.crash(gone);
    world.run_for(50ms);
    CHECK(refused(world.ask(leader, TransferLeadership{}), Rejection::none));
    world.run_for(50ms);
    CHECK(world.core(there).leads());
    REQUIRE_SOUND(world);
    world.restart(gone);
    world.run_for(50ms);
    CHECK(refused(world.ask(there, TransferLeadership{std::nullopt, {world.node(leader).key.node}}),
                  Rejection::none));
    world.run_for(50ms);
    CHECK(world.core(gone).leads());
    const std::set<NodeId> others{world.node(leader).key.node, world.node(there).key.node};
    CHECK(
        refused(world.ask(gone, TransferLeadership{std::nullopt, others}), Rejection::not_a_voter));
    REQUIRE_SOUND(world);
  }
}

TEST_CASE("KIP-853: an observer follows, becomes a voter once it has caught up, and is counted") {
  World world({.seed = 7, .voters = 1, .observers = 1});
  const int leader = commit_some(world, 3);
  world.run_for(500ms);
  CHECK(all_have(world, world.oracle().committed_end()));
  CHECK_FALSE(world.core(1).is_voter());
  CHECK(let_vote(world, leader, 1) == Rejection::none);
  CHECK(refused(world.ask(leader, RemoveVoter{world.node(1).key}), Rejection::change_in_progress));
  world.run_for(50ms);
  CHECK(world.core(1).is_voter());
  CHECK(refused(world.ask(leader, AddVoter{world.voter(1)}), Rejection::already_voter));
  world.crash(1);
  const Index end = world.oracle().committed_end();
  (void)world.propose(leader, "needs both");
  world.run_for(100ms);
  CHECK(world.oracle().committed_end() == end);
  REQUIRE_SOUND(world);
}

TEST_CASE(
    "thesis 4.2.1: a silent node cannot become a voter, and the last voter cannot be removed") {
  World world({.seed = 8, .voters = 1, .observers = 1});
  world.crash(1);
  const int leader = commit_some(world, 1);
  CHECK(refused(world.ask(leader, AddVoter{world.voter(1)}), Rejection::not_caught_up));
  CHECK(refused(world.ask(leader, RemoveVoter{world.node(0).key}), Rejection::last_voter));
  CHECK(refused(world.ask(leader, RemoveVoter{world.node(1).key}), Rejection::not_a_voter));
}

TEST_CASE(
    "thesis 4.2.2: a leader that removes itself leads until the change is committed, then another "
    "does") {
  World world({.seed = 9});
  const int first = commit_some(world, 1);
  CHECK(take_vote(world, first, world.node(first).key) == Rejection::none);
  CHECK(world.core(first).leads());
  world.run_for(100ms);
  CHECK_FALSE(world.core(first).leads());
  const int second = commit_some(world, 2);
  CHECK(second != first);
  world.run_for(500ms);
  CHECK_FALSE(world.core(first).may_lead());
  CHECK(all_have(world, world.oracle().committed_end()));  // `first` is now an observer.
  REQUIRE_SOUND(world);
}

TEST_CASE(
    "thesis 4.2.2: a voter still stands for election if it has the only copy of its own removal") {
  World world({.seed = 10, .voters = 2});
  const int first = commit_some(world, 1);
  const int second = other_than(first);
  ask_to_remove(world, first, world.node(first).key);
  world.cut(first, second);
  CHECK(refused(world.ask(first, RemoveVoter{world.node(first).key}), Rejection::none));
  world.run_for(20ms);
  world.crash(first);
  world.heal();
  world.restart(first);
  CHECK(world.run_until_leader() >= 0);
  REQUIRE_SOUND(world);
}

TEST_CASE("KIP-853: right after any crashes, a voter is removed only if a majority would run") {
  for (const int voters : {3, 4, 5}) {
    for (unsigned crashed = 0; crashed < 1U << voters; ++crashed) {
      for (int removed = 0; removed < voters; ++removed) {
        CAPTURE(voters);
        CAPTURE(crashed);
        CAPTURE(removed);
        World world({.seed = 18, .voters = voters});
        const int leader = commit_some(world, 1);
        if (((crashed >> leader) & 1U) != 0) break;
        world.run_for(20ms);

        int running = 0;  // The voters of the new set that run.
        for (int node = 0; node < voters; ++node) {
          if (((crashed >> node) & 1U) != 0) world.crash(node);
          if (world.up(node) && node != removed) ++running;
        }
        const Rejection rejection = take_vote(world, leader, world.node(removed).key);
        CHECK((rejection == Rejection::none) == (running > (voters - 1) / 2));
      }
    }
  }
}

TEST_CASE("thesis 4.1: a change of voters that is truncated is undone") {
  World world({.seed = 11});
  const int first = commit_some(world, 2);
  const VoterSet before = world.core(first).voters();
  ask_to_remove(world, first, world.node(other_than(first)).key);
  world.isolate(first);
  CHECK(refused(world.ask(first, RemoveVoter{world.node(other_than(first)).key}), Rejection::none));
  CHECK(world.core(first).voters().size() == 2);
  world.run_for(1s);
  commit_some(world, 1);
  world.heal();
  world.run_for(1s);
  CHECK(world.core(first).voters() == before);
  REQUIRE_SOUND(world);
}

TEST_CASE("raft 7: a follower that is behind the log gets the snapshot, in chunks, and goes on") {
  World world({.seed = 12});
  const int leader = commit_some(world, 1);
  const int behind = other_than(leader);
  world.crash(behind);
  commit_some(world, 10);
  world.take_snapshot(leader);
  REQUIRE(world.core(leader).log().empty());
  world.restart(behind);
  world.run_for(300ms);
  CHECK(world.core(behind).snapshot().last == world.core(leader).snapshot().last);
  commit_some(world, 1);
  CHECK(all_have(world, world.oracle().committed_end()));
  REQUIRE_SOUND(world);
}

TEST_CASE(
    "raft 7: a snapshot that becomes outdated during its transfer is followed by a newer one") {
  World world({.seed = 13});
  const int leader = commit_some(world, 1);
  const int behind = other_than(leader);
  world.crash(behind);
  commit_some(world, 5);
  world.take_snapshot(leader);
  world.restart(behind);
  // Stop the transfer halfway, and move the leader's log start past the snapshot that is being
  // sent.
  while (world.core(leader).snapshots_in_transfer().empty()) world.run_for(1ms);
  world.cut(behind, leader);
  commit_some(world, 5);
  world.take_snapshot(leader);
  world.heal();
  world.run_for(1s);
  CHECK(all_have(world, world.oracle().committed_end()));
  CHECK(world.core(leader).snapshots_in_transfer().empty());
  REQUIRE_SOUND(world);
}

TEST_CASE(
    "KIP-853: a voter that comes back with an empty disk is an observer, and its node can vote "
    "again under its new directory") {
  World world({.seed = 14});
  const int leader = commit_some(world, 3);
  const int wiped = other_than(leader);
  const ReplicaKey old = world.node(wiped).key;
  world.wipe(wiped);
  world.restart(wiped);
  commit_some(world, 1);
  world.run_for(500ms);
  CHECK_FALSE(world.core(wiped).is_voter());
  CHECK(all_have(world, world.oracle().committed_end()));
  CHECK(refused(world.ask(leader, AddVoter{world.voter(wiped)}), Rejection::already_voter));
  CHECK(take_vote(world, leader, old) == Rejection::none);
  world.run_for(50ms);
  CHECK(let_vote(world, leader, wiped) == Rejection::none);
  world.run_for(50ms);
  CHECK(world.core(wiped).is_voter());
  REQUIRE_SOUND(world);
}

TEST_CASE(
    "KIP-853: a voter that was down during the replacement of all voters finds the new ones") {
  World world({.seed = 17, .voters = 3, .observers = 2});
  const int asleep = other_than(commit_some(world, 1));
  world.run_for(200ms);
  world.crash(asleep);
  for (const int node : {3, 4, 0, 1, 2}) {
    const int leader = world.run_until_leader();
    REQUIRE(leader >= 0);
    const bool joins = node > 2;
    REQUIRE((joins ? let_vote(world, leader, node)
                   : take_vote(world, leader, world.node(node).key)) == Rejection::none);
    world.run_for(200ms);
  }
  for (const int node : {0, 1, 2}) world.crash(node);
  world.run_for(1s);
  world.restart(asleep);
  world.run_for(2s);
  CHECK(world.core(asleep).commit_index() == world.oracle().committed_end());
  CHECK_FALSE(world.core(asleep).may_lead());
  REQUIRE_SOUND(world);
}

TEST_CASE("observers: an observer that loses its leader finds the next") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    World world({.seed = seed, .voters = 3, .observers = 2});
    const int first = commit_some(world, 2);
    world.crash(first);
    const int second = world.run_until_leader();
    REQUIRE(second >= 0);
    // An observer asks the lost leader, the other follower and the new leader, one per heartbeat.
    // The follower may also redirect it.
    world.run_for(3 * 20ms + 10ms);
    for (const int observer : {3, 4})
      CHECK(world.core(observer).leader() == world.node(second).key);
    commit_some(world, 2);
    world.run_for(20ms);
    for (const int observer : {3, 4})
      CHECK(world.core(observer).commit_index() == world.oracle().committed_end());
    REQUIRE_SOUND(world);
  }
}

TEST_CASE(
    "raft 5.2: voters whose disks take longer than two election timeouts for a vote elect a leader "
    "all the same") {
  for (const int voters : {1, 3, 5}) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      CAPTURE(voters, seed);
      World world({.seed = seed, .voters = voters});
      world.weather.sync_min = 210ms;
      world.weather.sync_max = 250ms;
      CHECK(world.run_until_leader(60s) >= 0);
      REQUIRE_SOUND(world);
    }
  }
}

TEST_CASE("a single voter elects itself without waiting") {
  World world({.seed = 16, .voters = 1});
  world.run_for(20ms);
  CHECK(world.core(0).leads());
}
