// Tests which responses a leader trusts, which nodes it accepts as voters, and how it transfers its
// leadership.
#include "talk.h"

using namespace faultline;
using namespace faultline::raft;
using namespace faultline::raft::testing;

namespace {

AppendAccepted accepted(int index) {
  return {.received = Index(index), .durable = Index(index), .read_round = 0};
}

/// Makes voter 1 the leader, and replicates its log to voter 2. Returns the leader's term.
int lead(Talk& talk) {
  talk.lead();
  talk.synced();
  const int term = talk.core().term().value();
  talk.hear(2, term, accepted(static_cast<int>(talk.core().log().last().index.value())));
  REQUIRE(talk.core().commit_index() == talk.core().log().last().index);
  talk.ignore();
  return term;
}

Rejection asked(Talk& talk, Input input) {
  talk.step(std::move(input));
  REQUIRE(talk.last().proposal.has_value());
  return talk.last().proposal->rejection;
}

/// Lets `node` respond to the leader's latest message, with the whole log.
void respond(Talk& talk, int node, bool votes_only = false) {
  const Index end = talk.core().log().last().index;
  talk.hear(node, talk.core().term().value(),
            AppendAccepted{.received = end,
                           .durable = end,
                           .read_round = std::get<Leader>(talk.core().role()).read_round,
                           .votes_only = votes_only});
}

}  // namespace

TEST_CASE(
    "thesis 6.2: voters that are looking for a leader do not count towards the leader's majority") {
  Talk talk(1, {});
  const int term = lead(talk);
  for (int i = 0; i < 8; ++i) {
    for (const int voter : {2, 3}) talk.hear(voter, term, Observe{.last = at(0, 1)});
    talk.pass(200ms);
  }
  CHECK_FALSE(talk.core().leads());
}

TEST_CASE(
    "thesis 4.2.1: an observer is made a voter when it has caught up, unless it has been silent "
    "since") {
  Talk talk(1, {});
  const int term = lead(talk);
  const AddVoter add{.voter = {key(9), ""}};
  talk.hear(9, term, Observe{.last = at(0, 0)});
  CHECK(asked(talk, add) == Rejection::not_caught_up);
  talk.hear(9, term, accepted(2));
  // The observer may have died, so it is probed.
  CHECK(asked(talk, add) == Rejection::awaiting_responses);
  respond(talk, 2);
  talk.hear(9, term, accepted(2));
  CHECK(asked(talk, add) == Rejection::awaiting_responses);  // The response predates the probe.
  talk.pass(1s);
  CHECK(asked(talk, add) == Rejection::new_voter_silent);

  CHECK(asked(talk, add) == Rejection::awaiting_responses);
  respond(talk, 9);
  CHECK(asked(talk, add) == Rejection::awaiting_responses);  // Two of four are no majority.
  respond(talk, 2);
  CHECK(asked(talk, add) == Rejection::none);
}

TEST_CASE(
    "thesis 4.2.2: a leader that removes itself keeps leading until the removal itself is "
    "committed") {
  Talk talk(1, {});
  const int term = lead(talk);
  CHECK(asked(talk, Propose{{Slice::copy_of("a")}}) == Rejection::none);
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::awaiting_responses);
  for (const int voter : {2, 3})
    talk.hear(voter, term,
              AppendAccepted{.received = Index(2), .durable = Index(2), .read_round = 1});
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::none);
  talk.synced();
  for (const int voter : {2, 3}) talk.hear(voter, term, accepted(3));
  CHECK(talk.core().commit_index() == Index(3));
  CHECK(talk.core().leads());
  for (const int voter : {2, 3}) talk.hear(voter, term, accepted(4));
  CHECK_FALSE(talk.core().leads());
}

TEST_CASE("KIP-853: a voter is not removed unless the others have responded since the request") {
  Talk talk(1, {});
  const int term = lead(talk);
  respond(talk, 3);  // Voter 3 crashes right after this response.
  CHECK(asked(talk, RemoveVoter{key(2)}) == Rejection::awaiting_responses);
  talk.hear(3, term, accepted(2));  // This response was already in the network.
  respond(talk, 2);
  CHECK(asked(talk, RemoveVoter{key(2)}) == Rejection::awaiting_responses);
  talk.pass(1s);
  CHECK(asked(talk, RemoveVoter{key(2)}) == Rejection::majority_silent);
  CHECK(talk.last().proposal->silent == std::vector{NodeId(3)});

  CHECK(asked(talk, RemoveVoter{key(3)}) == Rejection::awaiting_responses);
  respond(talk, 2);
  CHECK(asked(talk, RemoveVoter{key(3)}) == Rejection::none);
}

TEST_CASE("KIP-853: the responses to an abandoned request do not count for a later one") {
  Talk talk(1, {});
  lead(talk);
  CHECK(asked(talk, RemoveVoter{key(2)}) == Rejection::awaiting_responses);
  respond(talk, 3);
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::awaiting_responses);
  talk.pass(1s);
  CHECK(asked(talk, RemoveVoter{key(2)}) == Rejection::awaiting_responses);
  respond(talk, 3);
  CHECK(asked(talk, RemoveVoter{key(2)}) == Rejection::none);
}

TEST_CASE("KIP-853: the last voter that can lead is not removed") {
  Talk talk(1, {});
  lead(talk);
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::awaiting_responses);
  for (const int voter : {2, 3}) respond(talk, voter, /*votes_only=*/true);
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::none_would_lead);

  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::awaiting_responses);
  respond(talk, 2, /*votes_only=*/true);
  respond(talk, 3);  // Voter 3 has restarted, and can now lead.
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::none);
}

TEST_CASE("KIP-853: an absent voter does not count as a possible leader") {
  Talk talk(1, {});
  const int term = lead(talk);
  talk.hear(4, term, Observe{.last = at(0, 1)});
  respond(talk, 4);
  CHECK(asked(talk, AddVoter{{key(4), ""}}) == Rejection::awaiting_responses);
  for (const int voter : {2, 4}) respond(talk, voter);
  CHECK(asked(talk, AddVoter{{key(4), ""}}) == Rejection::none);
  talk.synced();
  for (const int voter : {2, 3, 4}) respond(talk, voter, /*votes_only=*/voter != 4);

  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::awaiting_responses);
  for (const int voter : {2, 3}) respond(talk, voter, /*votes_only=*/true);
  talk.pass(1s);
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::none_would_lead);

  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::awaiting_responses);
  for (const int voter : {2, 4}) respond(talk, voter, /*votes_only=*/voter != 4);
  CHECK(asked(talk, RemoveVoter{key(1)}) == Rejection::none);
}

TEST_CASE(
    "thesis 3.10: a successor is told when it has the whole log, and the voters do not change "
    "meanwhile") {
  Talk talk(1, {});
  const int term = lead(talk);
  CHECK(asked(talk, Propose{{Slice::copy_of("a")}}) == Rejection::none);
  talk.ignore();
  CHECK(asked(talk, TransferLeadership{key(2)}) == Rejection::none);
  CHECK(asked(talk, RemoveVoter{key(3)}) == Rejection::transferring);
  CHECK(talk.silent());
  talk.hear(2, term, accepted(3));
  talk.said<TimeoutNow>();
}

TEST_CASE(
    "raft 5.3: a follower that has lost acknowledged entries gets them again, and a stale "
    "rejection is ignored") {
  Talk talk(1, {1});
  const int term = lead(talk);
  AppendRejected rejected{.previous = Index(3), .hint = at(0, 1), .read_round = 0};
  talk.hear(2, term, rejected);
  CHECK(talk.silent());
  talk.pass(200ms);
  rejected.read_round = talk.said<AppendRequest>().read_round;
  talk.ignore();
  talk.hear(2, term, rejected);
  const auto again = talk.said<AppendRequest>();
  CHECK(again.previous == at(0, 1));
  CHECK(again.entries.size() == 2);
}

TEST_CASE("raft 7: a stalled snapshot transfer is replaced by a newer snapshot") {
  Talk talk(1, {1});
  const int term = lead(talk);
  const auto take_snapshot = [&](int index) {
    talk.step(SnapshotTaken{.snapshot = talk.core().describe_snapshot(Index(index), 4),
                            .discard_to = Index(2)});
  };
  take_snapshot(2);
  talk.hear(9, term, Observe{.last = at(0, 0)});
  REQUIRE(talk.last().chunks.size() == 1);
  take_snapshot(3);
  std::vector<Index> sent;  // The snapshots sent after 1, 3, 6 and 7 seconds.
  for (int i = 0; i < 7; ++i) {
    talk.hear(2, term, accepted(3));
    talk.hear(9, term, accepted(0));
    talk.pass(1s);
    for (const ChunkToSend& chunk : talk.last().chunks) {
      sent.push_back(std::get<SnapshotChunk>(chunk.message.body).snapshot.last.index);
    }
  }
  CHECK(sent == std::vector{Index(2), Index(2), Index(3), Index(3)});
}

TEST_CASE(
    "thesis 4.2.1: an observer that responds at once, but lacks committed entries, is not made a "
    "voter") {
  Talk talk(1, {});
  const int term = lead(talk);
  const AddVoter add{.voter = {key(9), ""}};
  talk.hear(9, term, Observe{.last = at(0, 0)});
  CHECK(asked(talk, add) == Rejection::not_caught_up);
  talk.step(ReadIndex{.id = 1});
  talk.hear(9, term, AppendAccepted{.received = Index(1), .durable = Index(1), .read_round = 1});
  CHECK(asked(talk, add) == Rejection::not_caught_up);
}

TEST_CASE("raft: a second leader of one term is fatal and nothing of it is stored") {
  const SnapshotChunk chunk{{at(1, 5), voters({1, 2, 3}), 1}, 0, Slice::copy_of("x")};
  for (const MessageBody& body : std::vector<MessageBody>{append(at(0, 1), {entry(1, 2)}), chunk}) {
    for (const int sender : {2, 3}) {
      Talk talk(1, {});
      talk.hear(2, 1, append(at(0, 1), {}));
      talk.hear(sender, 1, body);
      CHECK(talk.last().fatal.has_value() == (sender == 3));
      CHECK((talk.core().log().last() == at(0, 1)) == (sender == 3));
    }
  }
}
