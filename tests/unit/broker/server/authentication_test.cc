// Tests that only a peer with the cluster key can act as a member, and that a member cannot make a
// node store invalid data.
#include <algorithm>

#include "quorum/wire/frame.h"
#include "replicated_topic.h"

namespace faultline {
namespace {

void send_frame(Stream& stream, Bytes body) {
  std::vector<std::uint8_t> frame(4);
  store_be(frame.data(), static_cast<std::int32_t>(body.size()));
  frame.insert(frame.end(), body.begin(), body.end());
  static_cast<void>(write_all(stream, Bytes(frame), no_deadline));
}

/// Whether a controller treats the other end of this connection as a member.
bool counts_as_member(RawClient& client) {
  const auto response = client.try_call(protocol::BrokerHeartbeatRequest{}, 0);
  return response && response->error_code != ErrorCode::cluster_authorization_failed;
}

struct Handshake {
  Slice hello;
  Slice challenge;
  Slice response;
};

/// Relays a member's handshake with node 1, and records its frames.
Handshake overhear(Env& env) {
  const std::unique_ptr<Listener> listener = *env.network.listen({"localhost", 7000});
  TaskGroup member(env.tasks);
  member.spawn("member", [&] {
    ClusterWorld::connect_as_member(env, 1,
                                    [](std::int32_t) { return Endpoint{"localhost", 7000}; });
  });
  RawClient connector(*listener->accept(no_deadline));
  RawClient acceptor(env, ClusterWorld::controller_address(1));
  const auto pass = [](RawClient& from, RawClient& to) {
    Slice frame = *from.next_frame();
    send_frame(to.stream(), frame);
    return frame;
  };
  Handshake heard{pass(connector, acceptor), pass(acceptor, connector), pass(connector, acceptor)};
  member.join();
  CHECK(counts_as_member(acceptor));
  return heard;
}

/// Sends a quorum node a message that claims to come from node 99.
void forge(ClusterWorld& cluster, bool with_key, std::int32_t id, raft::Term term,
           const raft::MessageBody& body) {
  const raft::Message message{replica_key(99, Uuid::of(9, 9)),
                              cluster.broker(id).quorum().core().self(), term, body};
  const std::vector<Slice> frame = quorum::message_frame(
      {.cluster_id = cluster.broker(id).cluster_id(),
       .message = message,
       .history = cluster.broker(id).quorum().core().history(),
       .process = raft::Process{raft::Incarnation::of(9, 9), "", "", {}, {}}});
  cluster.as_client([&](Env& env) {
    const std::unique_ptr<Stream> stream =
        with_key ? ClusterWorld::connect_as_member(env, id, ClusterWorld::controller_address)
                 : *env.network.connect(ClusterWorld::controller_address(id), no_deadline);
    static_cast<void>(write_all(*stream, frame, no_deadline));
    static_cast<void>(sleep_until(env.clock.now() + 50ms));
  });
}

raft::AppendRequest committed_after(raft::Position last, raft::Term term, const Slice& command) {
  const raft::Index index = raft::next_after(last.index);
  return {.previous = last,
          .entries = {{{term, index}, raft::Command{command}}},
          .commit = index,
          .read_round = 0};
}

Slice command_of(const metadata::Record& record) { return metadata::encode({&record, 1}); }

TEST_CASE(
    "authentication: the key is not sent, and a proof that is replayed, reflected, cut or relayed "
    "fails") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    const Handshake heard = overhear(env);
    for (const Slice& frame : {heard.hello, heard.challenge, heard.response})
      CHECK(std::ranges::search(frame.bytes(), test_key.secret).empty());
    for (const std::size_t attempt : {0U, 1U, 2U}) {
      RawClient outsider(env, ClusterWorld::controller_address(1));
      send_frame(outsider.stream(), heard.hello);
      const Slice challenge = *outsider.next_frame();
      send_frame(outsider.stream(),
                 std::array{heard.response, challenge.from(32), Slice()}[attempt]);
      CHECK_FALSE(counts_as_member(outsider));
    }
    RawClient relay(env, ClusterWorld::controller_address(2));
    send_frame(relay.stream(), heard.hello);
    relay.end();
    RawClient plain(env, ClusterWorld::controller_address(1));
    CHECK_FALSE(counts_as_member(plain));
  });
}

TEST_CASE("authentication: a wrong key fails at both ends, with one line in the log of each") {
  ClusterWorld cluster(brokers);
  int lines = 0;
  cluster.world.on_event([&](const sim::TraceEvent& traced) {
    lines += traced.point != nullptr && traced.point->name == "auth.wrong_key";
  });
  cluster.as_client([&](Env& env) {
    quorum::Authenticator other(env, 4, ClusterKey{.secret = {9}, .required = false});
    for (int attempt = 0; attempt < 5; ++attempt)
      CHECK_FALSE(other.connect(1, ClusterWorld::address(1), no_deadline).has_value());
  });
  CHECK(lines == 2);
}

TEST_CASE(
    "authentication: after a key change, a node resets and refuses connections that use the old "
    "key") {
  ClusterWorld cluster(brokers);
  const ClusterKey::Secret next{7};
  ClusterKey file = test_key;
  cluster.world.env(cluster.node(1)).tasks.spawn_root("key", [&] {
    static_cast<void>(cluster.broker(1).quorum().authenticator().follow_key([&] { return file; }));
  });
  cluster.as_client([&](Env& env) {
    const auto connects = [&](const ClusterKey& key) {
      return quorum::Authenticator(env, 4, key)
          .connect(1, ClusterWorld::address(1), no_deadline)
          .has_value();
    };
    const auto change = [&](const ClusterKey& key) {
      file = key;
      static_cast<void>(sleep_until(env.clock.now() + 1100ms));
    };
    RawClient old(ClusterWorld::connect_as_member(env, 1, ClusterWorld::controller_address));
    change({.secret = test_key.secret, .also_accepted = next});
    CHECK(connects(test_key));
    CHECK(connects({.secret = next, .also_accepted = test_key.secret}));
    change({.secret = next, .also_accepted = test_key.secret});
    CHECK(connects({.secret = test_key.secret, .also_accepted = next}));
    CHECK(counts_as_member(old));
    change({.secret = next});
    CHECK(old.stream().peer_has_ended());
    CHECK_FALSE(connects(test_key));
  });
}

TEST_CASE("authentication: only a member can raise a term") {
  const bool with_key = GENERATE(false, true);
  ClusterWorld cluster(brokers);
  forge(cluster, with_key, 1, raft::Term(50), raft::VoteRequest{});
  CHECK((cluster.broker(1).quorum().core().term() >= raft::Term(50)) == with_key);
}

TEST_CASE("authentication: fetches that impersonate a follower acknowledge nothing") {
  ClusterWorld cluster(brokers);
  std::int32_t leader = 0;
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    leader = partition_of(any, "t").leader_id;
  });
  cluster.world.run_for(1s);
  cluster.world.pause(cluster.node(other_than(leader)));
  cluster.as_client([&](Env& env) {
    RawClient producer(env, ClusterWorld::address(leader));
    producer.send(produce_request("t", 0, batch_of({"x"}), -1, 500), newest_produce);
    static_cast<void>(sleep_until(env.clock.now() + 100ms));
    RawClient outsider(env, ClusterWorld::address(leader));
    protocol::FetchRequest request = fetch_request("t", 0, 1);
    request.replica_id = other_than(leader);
    CHECK(only(outsider.call(request, 4)).error_code == ErrorCode::cluster_authorization_failed);
    outsider.end();
    CHECK(only(producer.receive<protocol::ProduceResponse>(newest_produce)).error_code ==
          ErrorCode::request_timed_out);
  });
}

TEST_CASE(
    "authentication: an impossible term, leader, entry or snapshot of a member is refused and not "
    "stored") {
  ClusterWorld cluster(brokers);
  cluster.world.run_for(1s);
  int refusals = 0;
  cluster.broker(1).quorum().on_rejection([&](const Error&) { ++refusals; });
  const raft::Core& core = cluster.broker(1).quorum().core();
  const raft::Position last = core.log().last();
  const raft::Term later = last.term + 5;
  const Slice garbage = Slice::copy_of("\xff");
  forge(cluster, true, 1, raft::Term((1 << 30) - 1), raft::VoteRequest{});
  forge(cluster, true, 1, last.term, raft::AppendRequest{});
  for (const Slice& command :
       {garbage, command_of(metadata::TopicRecord{Uuid::of(1, 1), "../outside"}),
        command_of(metadata::PartitionRecord{})})
    forge(cluster, true, 1, later, committed_after(last, later, command));
  forge(cluster, true, 1, later,
        raft::SnapshotChunk{{{later, last.index + 9}, core.voters(), 1}, 0, garbage, 0});
  REQUIRE(refusals == 6);
  CHECK(core.term() == last.term);
  CHECK(core.log().last() == last);
}

TEST_CASE(
    "authentication: a committed record that conflicts with the metadata stops no node, even after "
    "a restart") {
  ClusterWorld cluster(brokers);
  cluster.world.run_for(1s);
  const raft::Position last = cluster.broker(1).quorum().core().log().last();
  const raft::Term later = last.term + 5;
  for (std::int32_t id = 1; id <= brokers; ++id)
    forge(cluster, true, id, later,
          committed_after(last, later, command_of(metadata::RemoveTopicRecord{Uuid::of(7, 7)})));
  cluster.world.run_for(5s);
  REQUIRE(cluster.ready_count() == brokers);
  cluster.crash(1);
  cluster.start(1);
  CHECK(cluster.broker(1).quorum().core().log().has({later, raft::next_after(last.index)}));
}

}  // namespace
}  // namespace faultline
