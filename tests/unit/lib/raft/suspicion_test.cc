// Tests how a node reacts to a leader whose process has ended, and to messages that no correct node
// sends.
#include "quorum/raft/plausibility.h"
#include "talk.h"
#include "world.h"

namespace faultline::raft::testing {
namespace {

TEST_CASE("raft: a leader that has departed has a successor before the election timeout") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const WorldOptions options{.seed = seed, .voters = seed % 2 == 0 ? 3 : 5, .config = {}};
    World world(options);
    const int old = world.run_until_leader(20s);
    world.run_for(1s);
    world.crash(old);
    world.run_for(world.weather.latency_max);  // Let the old leader's last messages arrive.
    for (int node = 0; node < world.size(); ++node) {
      if (node != old) world.step(node, LeaderDeparted());
    }
    CHECK(world.run_until_leader(options.config.election_timeout / 10) >= 0);
    CHECK_FALSE(world.violation());
  }
}

TEST_CASE(
    "raft: a voter that wrongly suspects the leader has exited does not end the leader's term") {
  World world({});
  const int leader = world.run_until_leader();
  world.run_for(1s);
  const Term term = world.core(leader).term();
  world.step((leader + 1) % world.size(), LeaderDeparted());
  world.run_for(1s);
  CHECK(world.leader() == leader);
  CHECK(world.core(leader).term() == term);
}

TEST_CASE(
    "raft: a message that contradicts the receiver's state is implausible, but a similar valid "
    "message is plausible") {
  Talk talk(2, {1, 2, 2});
  talk.hear(2, 2, append(at(2, 4), {}, 3));
  const auto plausible = [&](int from, int term, MessageBody body) {
    return check_plausible(talk.core(), {key(from), key(1), Term(term), std::move(body)})
        .has_value();
  };
  const auto snapshot = [](Position last, const VoterSet& set) {
    return SnapshotChunk{{last, set, 0}, 0, {}, 0};
  };
  CHECK_FALSE(plausible(3, (1 << 30) - 1, vote(at(0, 0))));
  CHECK(plausible(3, 100'000, vote(at(0, 0))));
  CHECK_FALSE(plausible(3, 2, append(at(2, 4), {})));
  CHECK(plausible(3, 3, append(at(2, 4), {})));
  CHECK_FALSE(plausible(3, 3, append(at(1, 2), {entry(3, 3)})));
  CHECK(plausible(3, 3, append(at(2, 3), {entry(3, 4)})));
  CHECK(plausible(3, 1, append(at(1, 2), {entry(1, 3)})));  // This message is only late.
  CHECK_FALSE(plausible(2, 2, append(at(2, 4), {{at(2, 5), VotersChanged{}}})));
  CHECK_FALSE(plausible(2, 2, snapshot(at(1, 9), voters({1, 2, 3}))));
  CHECK_FALSE(plausible(2, 2, snapshot(at(2, 9), {})));
  CHECK(plausible(2, 2, snapshot(at(2, 9), voters({1, 2, 3}))));
}

TEST_CASE("raft: a leader serves only a few directories of one node") {
  Talk talk(1, {1});
  talk.lead();
  for (std::uint64_t directory = 1; directory <= 1000; ++directory) {
    const Message message{{NodeId(9), {1, directory}}, key(1), Term(0), Observe{}};
    if (check_plausible(talk.core(), message)) talk.step(Received{message});
  }
  CHECK(std::get<Leader>(talk.core().role()).peers.size() < 20);
}

}  // namespace
}  // namespace faultline::raft::testing
