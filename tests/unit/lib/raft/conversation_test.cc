// Tests one core message by message. The tests cover the rules of the Raft paper that do not depend
// on timing or randomness.
#include "quorum/catalog/bugs.h"
#include "talk.h"

using namespace faultline;
using namespace faultline::raft;
using namespace faultline::raft::testing;

TEST_CASE("raft 5.2: a vote response is sent when the vote is durable, and not before") {
  Talk talk(1, {1});
  talk.hear(2, 2, vote(at(1, 2)));
  CHECK(talk.silent());
  CHECK(talk.last().writes.hard_state == HardState{Term(2), key(2)});
  talk.synced();
  CHECK(talk.said<VoteReply>().granted);
  talk.hear(2, 2, vote(at(1, 2)));
  CHECK(talk.said<VoteReply>().granted);  // The same candidate has asked again.
  talk.hear(3, 2, vote(at(1, 9)));
  CHECK_FALSE(talk.said<VoteReply>().granted);
}

TEST_CASE(
    "KIP-853: each directory of a node is a separate candidate, and messages for another directory "
    "are ignored") {
  Talk talk(1, {1});
  talk.hear(2, 2, vote(at(1, 2)));
  talk.synced();
  talk.ignore();
  ReplicaKey other = key(2);
  other.directory.low = 99;
  talk.step(Received{{other, key(1), Term(2), vote(at(1, 2))}});
  CHECK_FALSE(talk.said<VoteReply>().granted);
  ReplicaKey mine = key(1);
  mine.directory.low = 99;
  talk.step(Received{{key(3), mine, Term(5), vote(at(1, 2))}});
  CHECK(talk.silent());
  CHECK(talk.core().term() == Term(2));
}

TEST_CASE("raft 5.4.1: only a candidate whose log is as up-to-date gets the vote") {
  struct Case {
    Position candidate;
    bool granted;
  };
  const Case cases[] = {{at(3, 4), true},  {at(3, 5), true},  {at(4, 1), true},
                        {at(3, 3), false}, {at(2, 9), false}, {at(0, 0), false}};
  for (const auto& [candidate, granted] : cases) {
    Talk talk(3, {1, 2, 3});
    INFO(to_string(candidate));
    talk.hear(2, 4, vote(candidate));
    talk.synced();
    CHECK(talk.said<VoteReply>().granted == granted);
  }
}

TEST_CASE(
    "KIP-996: a pre-vote changes no state, and a node with a live leader refuses it and reports "
    "that leader") {
  Talk talk(3, {1});
  talk.hear(2, 3, vote(at(1, 2), VoteKind::pre));
  CHECK(talk.said<VoteReply>().granted);
  CHECK(talk.last().writes.sequence == 0);
  talk.hear(3, 3, append(at(1, 2), {}));
  CHECK(talk.said<AppendAccepted>().received == Index(2));
  talk.hear(2, 3, vote(at(1, 2), VoteKind::pre));
  const auto refused = talk.said<VoteReply>();
  CHECK_FALSE(refused.granted);
  CHECK(refused.leader == key(3));
}

TEST_CASE(
    "thesis 4.2.3: a node grants votes after the minimum election timeout, even if its own timeout "
    "is longer") {
  Talk talk(3, {1});
  talk.hear(3, 3, append(at(1, 2), {}));
  talk.ignore();
  talk.pass(999ms);
  talk.hear(2, 3, vote(at(1, 2), VoteKind::pre));
  CHECK_FALSE(talk.said<VoteReply>().granted);
  talk.pass(1ms);
  REQUIRE(talk.core().leader() == key(3));
  talk.hear(2, 3, vote(at(1, 2), VoteKind::pre));
  CHECK(talk.said<VoteReply>().granted);
}

TEST_CASE(
    "KIP-595: an observer with a silent leader asks each node in turn, and that leader last") {
  Talk talk(3, {});
  talk.hear(3, 3, append(at(0, 1), {Entry{at(3, 2), VotersChanged{voters({2, 3, 4})}}}, 2));
  talk.synced();
  talk.hear(3, 3, append(at(3, 2), {}));
  talk.ignore();
  talk.pass(999ms);
  REQUIRE(talk.silent());
  talk.pass(1ms);
  for (const int asked : {4, 2, 3, 4}) {
    REQUIRE(talk.last().send.size() == 1);
    CHECK(talk.last().send.front().to.node == NodeId(asked));
    CHECK(talk.said<Observe>().last == at(3, 2));
    talk.pass(200ms);
  }
  // If a node reports another leader, the observer asks that leader next.
  talk.ignore();
  talk.hear(2, 4, LeaderHint{.leader = key(4)});
  CHECK(talk.last().send.front().to == key(4));
  talk.ignore();
  talk.pass(199ms);
  CHECK(talk.silent());
  talk.hear(4, 4, append(at(3, 2), {}));
  CHECK(talk.core().leader() == key(4));
}

TEST_CASE("raft 5.2: a removed voter still votes on request while it looks for a leader") {
  Talk talk(3, {});
  talk.hear(3, 3, append(at(0, 1), {Entry{at(3, 2), VotersChanged{voters({2, 3})}}}, 2));
  talk.synced();
  talk.hear(2, 4, vote(at(3, 2)));
  talk.ignore();
  talk.pass(300ms);
  CHECK(talk.said<Observe>().last == at(3, 2));
  talk.synced();
  CHECK(talk.said<VoteReply>().granted);
}

TEST_CASE(
    "observers: a resigning leader notifies its observers, which look for a new leader at once") {
  Talk leader(3, {});
  leader.lead();
  leader.hear(9, leader.core().term().value(), Observe{.last = at(0, 1)});
  leader.ignore();
  leader.hear(2, 9, vote(at(9, 9)));
  CHECK(leader.last().send.front().to == key(9));
  CHECK_FALSE(leader.said<LeaderHint>().leader.has_value());

  Talk observer(3, {});
  observer.hear(3, 3, append(at(0, 1), {Entry{at(3, 2), VotersChanged{voters({2, 3})}}}, 2));
  observer.ignore();
  observer.hear(3, 3, LeaderHint{});
  CHECK_FALSE(observer.core().leader().has_value());
  observer.pass(0ms);
  CHECK(observer.last().send.front().to.node == NodeId(2));
  CHECK(observer.said<Observe>().last == at(3, 2));
}

TEST_CASE("voters: an election starts at once if the leader reports that it no longer leads") {
  Talk talk(3, {});
  talk.hear(3, 3, append(at(0, 1), {}, 1));
  talk.ignore();
  talk.hear(3, 3, LeaderHint{});
  CHECK_FALSE(talk.core().leader().has_value());
  talk.pass(talk.core().config().election_timeout / 2);
  CHECK(talk.said<VoteRequest>().kind == VoteKind::pre);
}

TEST_CASE(
    "voters: a voter that cannot lead still votes, but looks for a leader instead of becoming a "
    "candidate") {
  Config config;
  config.votes_only = true;
  Core core(config, key(1),
            {.hard_state = {Term(1), std::nullopt}, .snapshot = {}, .entries = entries({})},
            RandomSource(1).stream("core"), Time{});
  (void)core.start();
  const Effects silence = core.step(Time{} + 5s, Tick());
  REQUIRE(silence.send.size() == 1);
  REQUIRE(std::holds_alternative<Observe>(silence.send.front().body));
  const Effects asked = core.step(Time{} + 5s, Received{{key(2), key(1), Term(2), vote(at(0, 1))}});
  const Effects synced = core.step(Time{} + 5s, Persisted{asked.writes.sequence});
  REQUIRE(synced.send.size() == 1);
  CHECK(std::get<VoteReply>(synced.send.front().body).granted);
}

TEST_CASE(
    "thesis 3.10: if a voter reports that it cannot lead, leadership is transferred to another "
    "voter") {
  Config config;
  config.votes_only = true;
  Talk voter(2, {}, config);
  voter.hear(3, 2, append(at(0, 1), {}));
  CHECK(voter.said<AppendAccepted>().votes_only);

  Talk leader(1, {});
  leader.lead();
  const int term = leader.core().term().value();
  const Index end = leader.core().log().last().index;
  leader.synced();
  leader.hear(3, term, AppendAccepted{.received = end, .durable = end, .read_round = 0});
  leader.hear(2, term,
              AppendAccepted{.received = end, .durable = end, .read_round = 0, .votes_only = true});
  leader.ignore();
  leader.step(TransferLeadership{});
  REQUIRE(leader.last().send.size() == 1);
  CHECK(leader.last().send.front().to == key(3));
  CHECK(std::holds_alternative<TimeoutNow>(leader.last().send.front().body));
}

TEST_CASE("KIP-853: a node that cannot lead is not made a voter") {
  Talk talk(1, {});
  talk.lead();
  const int term = talk.core().term().value();
  const Index end = talk.core().log().last().index;
  talk.synced();
  talk.hear(2, term, AppendAccepted{.received = end, .durable = end, .read_round = 0});
  talk.hear(9, term, Observe{.last = at(0, 1)});
  for (const bool votes_only : {true, false}) {
    for (int request = 0; request < 2; ++request) {
      const std::uint64_t read_round = std::get<Leader>(talk.core().role()).read_round;
      talk.hear(2, term, AppendAccepted{.received = end, .durable = end, .read_round = read_round});
      talk.hear(
          9, term,
          AppendAccepted{
              .received = end, .durable = end, .read_round = read_round, .votes_only = votes_only});
      talk.step(AddVoter{{key(9), ""}});
    }
    REQUIRE(talk.last().proposal.has_value());
    CHECK(talk.last().proposal->rejection ==
          (votes_only ? Rejection::votes_only : Rejection::none));
  }
}

TEST_CASE("KRaft: no vote in a term whose leader is known") {
  Talk talk(3, {1});
  talk.hear(3, 3, append(at(1, 2), {}));
  talk.ignore();
  talk.hear(2, 3, vote(at(9, 9)));
  CHECK_FALSE(talk.said<VoteReply>().granted);
}

TEST_CASE(
    "raft 5.3: a follower acknowledges a write only when a sync issued after it has completed") {
  Talk talk(1, {});
  talk.hear(2, 1, append(at(0, 1), {entry(1, 2)}));
  const std::uint64_t first = talk.written();
  CHECK(talk.said<AppendAccepted>().durable == Index(1));
  talk.hear(2, 1, append(at(1, 2), {entry(1, 3)}));
  CHECK(talk.said<AppendAccepted>().received == Index(3));
  talk.synced(first);
  CHECK(talk.said<AppendAccepted>().durable == Index(2));
  talk.synced();
  CHECK(talk.said<AppendAccepted>().durable == Index(3));
  talk.synced();
  CHECK(talk.silent());
}

TEST_CASE("raft 5.3: an append of a new term is acknowledged when that term is durable too") {
  Talk talk(1, {});
  talk.hear(2, 5, append(at(0, 1), {}));
  CHECK(talk.silent());
  talk.synced();
  CHECK(talk.said<AppendAccepted>().received == Index(1));
}

TEST_CASE("raft 5.3, Redpanda 17731: late and repeated appends never truncate matching entries") {
  Talk talk(1, {1, 1, 1});
  talk.hear(2, 1, append(at(0, 1), {entry(1, 2)}));
  CHECK(talk.core().log().last() == at(1, 4));
  CHECK_FALSE(talk.last().writes.truncate_to.has_value());
  const ArmedBugs armed({&bugs::redpanda_17731});
  Talk mistaken(1, {1, 1, 1});
  mistaken.hear(2, 1, append(at(0, 1), {entry(1, 2)}));
  CHECK(mistaken.core().log().last() == at(1, 2));
}

TEST_CASE(
    "raft 5.3, figure 7: conflicting entries are truncated, and each hint skips a whole term") {
  Talk talk(3, {1, 1, 2, 2, 3, 3});
  talk.hear(2, 6, append(at(5, 7), {}));
  const auto rejected = talk.said<AppendRejected>();
  CHECK(rejected.previous == Index(7));
  CHECK(rejected.hint == at(3, 7));
  talk.hear(2, 6, append(at(1, 3), {entry(5, 4), entry(5, 5)}));
  CHECK(talk.core().log().last() == at(5, 5));
  CHECK(talk.last().writes.truncate_to == Index(3));
  REQUIRE(talk.last().writes.append.size() == 2);
}

TEST_CASE("raft 5.3: a truncation below the commit index stops the node") {
  Talk talk(2, {1, 1});
  talk.hear(2, 2, append(at(1, 3), {}, 3));
  CHECK(talk.core().commit_index() == Index(3));
  talk.hear(2, 2, append(at(1, 2), {entry(2, 3)}));
  CHECK(talk.last().fatal.has_value());
}

TEST_CASE(
    "raft 5.3: a follower commits no further than it matches, whatever the leader's commit index "
    "is") {
  Talk talk(2, {1, 1});
  talk.hear(2, 2, append(at(1, 2), {}, 3));
  CHECK(talk.core().commit_index() == Index(2));
  CHECK(talk.applied().size() == 2);
}

TEST_CASE(
    "raft 5.4.2, figure 8: a leader commits by counting replicas only for entries of its own "
    "term") {
  for (const bool mistaken : {false, true}) {
    const ArmedBugs armed(mistaken ? std::vector{&bugs::raft_figure_8} : std::vector<const Bug*>());
    Talk talk(2, {2});
    talk.lead();
    talk.synced();
    const int term = talk.core().term().value();
    talk.hear(2, term, AppendAccepted{.received = Index(2), .durable = Index(2), .read_round = 0});
    CHECK(talk.core().commit_index() == Index(mistaken ? 2 : 0));
    talk.hear(2, term, AppendAccepted{.received = Index(3), .durable = Index(3), .read_round = 0});
    CHECK(talk.core().commit_index() == Index(3));
  }
}

TEST_CASE("thesis 10.2.1: a leader counts itself when its own disk has the entry") {
  Talk talk(1, {});
  talk.lead();
  talk.synced();
  talk.step(Propose{{Slice::copy_of("a")}});
  const Index index = talk.last().proposal->last.index;
  talk.ignore();
  talk.hear(2, talk.core().term().value(),
            AppendAccepted{.received = index, .durable = index, .read_round = 0});
  CHECK(talk.core().commit_index() == before(index));
  talk.synced();
  CHECK(talk.core().commit_index() == index);
}

TEST_CASE("raft 5.2: a candidate asks for votes when its own is durable") {
  Talk talk(1, {});
  talk.pass(2s);
  CHECK(talk.said<VoteRequest>().kind == VoteKind::pre);
  talk.ignore();
  talk.hear(2, 1, VoteReply{.kind = VoteKind::pre, .granted = true, .leader = {}});
  CHECK(talk.core().term() == Term(2));
  CHECK(talk.silent());
  talk.synced();
  CHECK(talk.said<VoteRequest>().kind == VoteKind::real);
}

TEST_CASE(
    "raft 5.2: a candidate with a slow disk starts only one election, and requests votes once its "
    "own vote is durable") {
  Talk talk(1, {});
  talk.pass(2s);
  talk.hear(2, 1, VoteReply{.kind = VoteKind::pre, .granted = true, .leader = {}});
  talk.ignore();
  talk.pass(10s);
  CHECK(talk.core().term() == Term(2));
  CHECK(talk.silent());
  talk.synced();
  CHECK(talk.said<VoteRequest>().kind == VoteKind::real);
  talk.ignore();
  talk.pass(999ms);
  CHECK(talk.silent());  // The election timeout restarts when the requests are sent.
  talk.pass(1001ms);
  CHECK(talk.said<VoteRequest>().kind == VoteKind::pre);
}

TEST_CASE("raft 5.2: only the votes of voters count") {
  Talk talk(1, {});
  talk.pass(2s);
  talk.hear(9, 1, VoteReply{.kind = VoteKind::pre, .granted = true, .leader = {}});
  CHECK(talk.core().term() == Term(1));
  talk.hear(2, 1, VoteReply{.kind = VoteKind::pre, .granted = true, .leader = {}});
  talk.synced();
  talk.hear(9, 2, VoteReply{.kind = VoteKind::real, .granted = true, .leader = {}});
  CHECK_FALSE(talk.core().leads());
  talk.hear(3, 2, VoteReply{.kind = VoteKind::real, .granted = true, .leader = {}});
  CHECK(talk.core().leads());
}

TEST_CASE("KIP-853: a voter that gets no responses also contacts the configured nodes in turn") {
  Config config;
  config.bootstrap = {NodeId(1), NodeId(8), NodeId(9)};
  Talk talk(3, {}, config);
  talk.pass(2s);
  CHECK(talk.said<VoteRequest>().kind == VoteKind::pre);
  for (const int asked : {8, 9, 8}) {
    talk.ignore();
    talk.pass(2s);
    CHECK(talk.last().send.front().to.node == NodeId(asked));
    CHECK(talk.said<Observe>().last == at(0, 1));
    CHECK(talk.said<VoteRequest>().kind == VoteKind::pre);
  }
  talk.hear(9, 5, append(at(0, 1), {Entry{at(5, 2), VotersChanged{voters({8, 9})}}}, 2));
  CHECK(talk.core().leader() == key(9));
  CHECK_FALSE(talk.core().may_lead());
}

TEST_CASE(
    "KIP-853: a voter that was replaced while it was down learns the leader from the first "
    "response of a later term") {
  Talk talk(1, {});
  talk.pass(2s);
  talk.ignore();
  talk.hear(2, 7, VoteReply{.kind = VoteKind::pre, .granted = false, .leader = key(5)});
  CHECK(talk.core().term() == Term(7));
  REQUIRE(talk.last().send.size() == 1);
  CHECK(talk.last().send.front().to == key(5));
  CHECK(std::holds_alternative<Observe>(talk.last().send.front().body));
}

TEST_CASE("raft 5.1: a stale request is told the new term, and a stale response is ignored") {
  Talk talk(4, {1});
  talk.hear(2, 3, append(at(1, 2), {}));
  CHECK(talk.said<AppendRejected>().previous == Index(2));
  talk.hear(2, 3, VoteReply{.kind = VoteKind::real, .granted = true, .leader = {}});
  CHECK(talk.silent());
  CHECK(talk.core().term() == Term(4));
}

TEST_CASE(
    "thesis 6.4: a read waits for an entry of the leader's term, and then for fresh responses from "
    "a majority") {
  Talk talk(1, {});
  talk.lead();
  const int term = talk.core().term().value();
  talk.step(ReadIndex{.id = 1});
  CHECK(talk.last().reads.empty());
  talk.synced();
  talk.hear(2, term, AppendAccepted{.received = Index(2), .durable = Index(2), .read_round = 0});
  CHECK(talk.core().commit_index() == Index(2));
  CHECK(talk.last().reads.empty());
  talk.hear(2, term, AppendAccepted{.received = Index(2), .durable = Index(2), .read_round = 0});
  CHECK(talk.last().reads.empty());  // This response belongs to a request from before the read.
  talk.hear(2, term, AppendAccepted{.received = Index(2), .durable = Index(2), .read_round = 1});
  REQUIRE(talk.last().reads.size() == 1);
  CHECK(talk.last().reads[0].index == Index(2));
  talk.step(ReadIndex{.id = 2});
  talk.hear(3, term + 1, append(at(1, 2), {}));
  REQUIRE(talk.last().reads.size() == 1);
  CHECK_FALSE(talk.last().reads[0].index.has_value());
}

TEST_CASE(
    "recovery: a log is emptied if it conflicts with an installed snapshot, and kept if it extends "
    "the snapshot") {
  const SnapshotMeta snapshot{.last = at(2, 3), .voters = voters({1, 2, 3}), .size_bytes = 8};
  const auto core_of = [&](std::initializer_list<int> terms) {
    return Core(
        {}, key(1),
        {.hard_state = {Term(5), std::nullopt}, .snapshot = snapshot, .entries = entries(terms)},
        RandomStream(1), Time());
  };
  Core contradicted = core_of({1, 1, 1});
  CHECK(contradicted.start().writes.reset_log == at(2, 3));
  CHECK(contradicted.log().last() == at(2, 3));
  Core short_log = core_of({1});
  CHECK(short_log.start().writes.reset_log == at(2, 3));
  Core agreeing = core_of({1, 2, 3});
  const Effects effects = agreeing.start();
  CHECK_FALSE(effects.writes.reset_log.has_value());
  // Without this discard, the disk would keep the entries for two more snapshots.
  CHECK(effects.writes.discard_to == Index(3));
  CHECK(effects.reset == snapshot);
  CHECK(agreeing.log().last() == at(3, 4));
  CHECK(agreeing.commit_index() == Index(3));
}

TEST_CASE(
    "recovery: if the log has a newer term than the hard state, the node adopts that term without "
    "a vote") {
  Core core({}, key(1),
            {.hard_state = {Term(1), key(2)}, .snapshot = {}, .entries = entries({1, 4})},
            RandomStream(1), Time());
  CHECK(core.start().writes.hard_state == HardState{Term(4), std::nullopt});
}

TEST_CASE("raft 7: an installed snapshot is acknowledged when it is durable") {
  const SnapshotMeta snapshot{.last = at(1, 9), .voters = voters({1, 2, 3}), .size_bytes = 4};
  Talk talk(1, {1});
  talk.hear(2, 1,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 0, .data = Slice::copy_of("ab"), .read_round = 0});
  CHECK(talk.said<SnapshotProgress>().received_bytes == 2);
  talk.hear(2, 1,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 0, .data = Slice::copy_of("ab"), .read_round = 0});
  CHECK(talk.said<SnapshotProgress>().received_bytes == 2);  // The repeated chunk adds nothing.
  CHECK_FALSE(talk.last().writes.chunk.has_value());
  talk.hear(2, 1,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 2, .data = Slice::copy_of("cd"), .read_round = 0});
  CHECK(talk.last().writes.install == snapshot);
  CHECK(talk.last().writes.reset_log == at(1, 9));
  CHECK(talk.last().reset == snapshot);
  const auto received = talk.said<AppendAccepted>();
  CHECK(received.received == Index(9));
  CHECK(received.durable == Index(0));
  talk.synced();
  CHECK(talk.said<AppendAccepted>().durable == Index(9));
}

TEST_CASE(
    "raft 7: a snapshot transfer resumes even if the gaps between chunks exceed the election "
    "timeout") {
  const SnapshotMeta snapshot{.last = at(1, 9), .voters = voters({1, 2, 3}), .size_bytes = 4};
  Talk talk(1, {1});
  talk.hear(2, 1,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 0, .data = Slice::copy_of("ab"), .read_round = 0});
  talk.pass(2s);
  REQUIRE_FALSE(talk.core().leader().has_value());
  talk.hear(2, 1,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 2, .data = Slice::copy_of("cd"), .read_round = 0});
  CHECK(talk.last().writes.install == snapshot);
}

TEST_CASE(
    "raft 7: another leader's snapshot is received from the start, though it ends at the same "
    "entry") {
  const SnapshotMeta snapshot{.last = at(1, 9), .voters = voters({1, 2, 3}), .size_bytes = 4};
  Talk talk(1, {1});
  talk.hear(2, 1,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 0, .data = Slice::copy_of("ab"), .read_round = 0});
  talk.ignore();
  talk.hear(3, 2,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 2, .data = Slice::copy_of("dc"), .read_round = 0});
  CHECK(talk.said<SnapshotProgress>().received_bytes == 0);
  talk.hear(3, 2,
            SnapshotChunk{
                .snapshot = snapshot, .offset = 0, .data = Slice::copy_of("ba"), .read_round = 0});
  CHECK(talk.said<SnapshotProgress>().received_bytes == 2);
}

TEST_CASE("raft 7: entries after a snapshot are refused if they are older than the snapshot") {
  const SnapshotMeta snapshot{.last = at(3, 9), .voters = voters({1, 2, 3}), .size_bytes = 4};
  Talk talk(1, {1});
  talk.hear(
      2, 3,
      SnapshotChunk{
          .snapshot = snapshot, .offset = 0, .data = Slice::copy_of("abcd"), .read_round = 0});
  talk.synced();
  talk.ignore();
  std::vector<Entry> old;
  for (int index = 1; index <= 10; ++index) old.push_back(entry(1, index));
  talk.hear(2, 3, append(at(0, 0), old));
  CHECK(talk.core().log().last() == at(3, 9));
  CHECK(talk.silent());
}

TEST_CASE("raft 7: a snapshot records the voters as of its last entry, and ignores later changes") {
  Talk talk(1, {1});
  talk.hear(
      2, 1,
      append(at(1, 2), {entry(1, 3), Entry{at(1, 4), VotersChanged{voters({1, 2, 3, 4})}}}, 3));
  talk.synced();
  CHECK(talk.core().voters() == voters({1, 2, 3, 4}));
  CHECK(talk.core().describe_snapshot(Index(3), 0).voters == voters({1, 2, 3}));
}

TEST_CASE("thesis 3.10: only the leader can ask for an election, and only a voter obeys") {
  Talk voter(1, {});
  voter.hear(2, 1, append(at(0, 1), {}));
  voter.hear(3, 1, TimeoutNow());
  CHECK(voter.core().term() == Term(1));
  voter.hear(2, 1, TimeoutNow());
  CHECK(voter.core().term() == Term(2));
  Talk removed(1, {});
  removed.hear(2, 1, append(at(0, 1), {Entry{at(1, 2), VotersChanged{voters({2, 3})}}}, 2));
  removed.hear(2, 1, TimeoutNow());
  CHECK(removed.core().term() == Term(1));
}

TEST_CASE("thesis 9.6: a pre-vote does not count in the election") {
  Talk talk(1, {});
  talk.pass(2s);
  talk.hear(2, 1, VoteReply{.kind = VoteKind::pre, .granted = true, .leader = {}});
  talk.synced();
  REQUIRE(talk.core().term() == Term(2));
  talk.hear(3, 2, VoteReply{.kind = VoteKind::pre, .granted = true, .leader = {}});
  CHECK_FALSE(talk.core().leads());
}

TEST_CASE(
    "raft 7: installing a snapshot keeps later entries, and adopts its voters if it replaces the "
    "log") {
  Talk talk(1, {1, 1, 1});
  const auto install = [&](Position last, const VoterSet& named) {
    talk.hear(2, 1,
              SnapshotChunk{.snapshot = {.last = last, .voters = named, .size_bytes = 1},
                            .offset = 0,
                            .data = Slice::copy_of("s"),
                            .read_round = 0});
    REQUIRE(talk.core().commit_index() == last.index);
  };
  install(at(1, 2), voters({1, 2, 3}));
  CHECK(talk.core().log().last() == at(1, 4));
  install(at(1, 9), voters({1, 2, 4}));
  CHECK(talk.core().voters().contains(key(4)));
}

TEST_CASE(
    "raft: a voter that has lost entries votes as if it had them, and is not a candidate until it "
    "has recovered them") {
  Talk talk(2, {1}, {}, at(2, 3));
  talk.hear(2, 2, vote(at(1, 9), VoteKind::pre));
  CHECK_FALSE(talk.said<VoteReply>().granted);
  talk.hear(2, 2, vote(at(2, 2)));
  CHECK_FALSE(talk.said<VoteReply>().granted);
  talk.hear(2, 2, vote(at(2, 3), VoteKind::pre));
  CHECK(talk.said<VoteReply>().granted);
  talk.pass(60s);
  CHECK_FALSE(std::holds_alternative<Candidate>(talk.core().role()));
  talk.hear(3, 2, append(at(1, 2), {entry(2, 3)}));
  talk.synced();
  talk.pass(60s);
  CHECK(std::holds_alternative<Candidate>(talk.core().role()));
}
