// Tests a quorum node against invalid settings, damaged files, and hostile peers.
#include "catch2.h"
#include "cluster.h"
#include "quorum/node/proposer.h"
#include "quorum/node/recovery.h"
#include "runtime/frame_reader.h"

namespace faultline::quorum::test {
namespace {

const raft::ReplicaKey mock_key{raft::NodeId(9), {9, 9}};
const raft::Process mock_process{raft::Incarnation::of(1, 2), "", "", {}, {}};

struct StubMachine final : StateMachine {
  Result<> check_command(const Slice& command) const override {
    return as_text(command) == "bad" ? Error(Errc::malformed) : Result<>();
  }
  Result<> check_snapshot(const Slice&) const override { return {}; }
  Result<> reset(const raft::Position&, const Slice&) override { return {}; }
  Result<> apply(const raft::Entry&) override { return apply_result; }
  SnapshotPieces snapshot() override { return in_one_piece({}); }
  void stepped() override {}

  Result<> apply_result;
};

/// A sole voter, and the means to act as its peers.
struct SoleVoter {
  explicit SoleVoter(Env& own) : env(own) {
    config.cluster_id = "test";
    config.self = {raft::NodeId(1), {1, 1}};
  }

  void pass(Duration time = 100ms) { REQUIRE(sleep_until(after(env.clock.now(), time))); }
  void open() {
    const raft::VoterSet voters({{config.self, ""}});
    REQUIRE(Node::format(env, config, voters, Slice::copy_of("state")));
    node = Node::open(env, config, machine).value();
  }
  void start() {
    if (!node) open();
    tasks.spawn("node", [this] { ended = node->run().error().code; });
    pass();
  }

  /// Listens at a new address, and passes each stream and its first frame to `serve`.
  Endpoint listen(std::function<void(Stream&, const Slice&, const NextFrame&)> serve) {
    const Endpoint address{"n1", ++last_port};
    tasks.spawn("listener", [this, address, serve] {
      const auto listener = env.network.listen(address).value();
      while (const auto stream = listener->accept(no_deadline)) {
        FrameReader frames(**stream, 1 << 20);
        if (const auto first = frames.next())
          serve(**stream, *first, [&] { return frames.next(); });
      }
    });
    pass(1ms);
    return address;
  }
  Endpoint answering(const Slice& answer) {
    return listen([answer](Stream& stream, const Slice&, const NextFrame&) {
      if (!answer.empty()) CHECK(write_all(stream, answer.bytes(), no_deadline));
    });
  }
  /// Sends `frames` to the node on a new stream.
  std::unique_ptr<Stream> send(const std::vector<Slice>& frames) {
    const Endpoint address = listen([this](auto&... all) { node->serve(all...); });
    auto stream = env.network.connect(address, no_deadline).value();
    REQUIRE(write_all(*stream, concatenate(frames).bytes(), no_deadline));
    pass();
    return stream;
  }
  Slice frame(raft::MessageBody body, const raft::ReplicaKey& from = mock_key,
              const std::string& cluster = "test",
              std::optional<raft::Process> process = mock_process) {
    const raft::Message message{from, config.self, node->core().term(), std::move(body)};
    return concatenate(
        message_frame({cluster, message, "", node->core().history(), std::move(process)}));
  }
  Slice command(std::string_view text) { return frame(raft::Forward{true, Slice::copy_of(text)}); }
  bool applies(const std::vector<Slice>& frames) {
    const raft::Index before = node->applied();
    send(frames);
    return node->applied() > before;
  }

  Env& env;
  NodeConfig config;
  StubMachine machine;
  Errc ended = Errc::none;
  std::uint16_t last_port = 7000;
  std::unique_ptr<Node> node;
  TaskGroup tasks{env.tasks};
};

void with_sole_voter(const std::function<void(SoleVoter&)>& body) {
  bool is_done = false;
  sim::World world(sim::Options{});
  world.add_node("n1", {"n1"}, [&](Env& env) {
    SoleVoter voter(env);
    body(voter);
    is_done = true;
  });
  world.run_for(60s);
  CHECK(is_done);
}

}  // namespace

TEST_CASE("quorum input: a node does not open with impossible settings") {
  with_sole_voter([](SoleVoter& voter) {
    REQUIRE(Node::format(voter.env, voter.config, {}));
    std::vector<NodeConfig> wrong(6, voter.config);
    wrong[0].raft.heartbeat_interval = 0s;
    wrong[1].raft.election_timeout = 2 * voter.config.raft.heartbeat_interval - 1ms;
    wrong[2].raft.max_append_bytes = 0;
    wrong[3].raft.max_inflight_appends = 0;
    wrong[4].raft.snapshot_chunk_bytes = 0;
    wrong[5].self.directory = {};
    for (const NodeConfig& config : wrong)
      CHECK(Node::open(voter.env, config, voter.machine).error() == Errc::invalid_argument);
    CHECK(Node::open(voter.env, voter.config, voter.machine));
  });
}

TEST_CASE("quorum input: a node that has never joined a quorum has nothing to recover") {
  with_sole_voter([](SoleVoter& voter) {
    REQUIRE(Node::format(voter.env, voter.config, {}));
    CHECK(Recovery::open(voter.env, voter.config.self).error() == Errc::invalid_argument);
    REQUIRE(Node::format(voter.env, voter.config, raft::VoterSet({{voter.config.self, ""}})));
    CHECK(Recovery::open(voter.env, voter.config.self));
  });
}

TEST_CASE("quorum input: a batch that is truncated or has an empty command is refused") {
  const Slice batch = batch_of(std::vector{Slice::copy_of("abc")});
  const std::size_t header_bytes = batch_of({}).size();
  for (std::size_t size = 0; size <= batch.size(); ++size)
    CHECK(decode_batch(batch.part(0, size)).has_value() ==
          (size == header_bytes || size == batch.size()));
  CHECK(decode_batch(batch_of(std::vector{Slice()})).error() == Errc::malformed);
}

TEST_CASE("quorum input: a forwarded command must be valid and allowed by the settings") {
  const bool accepts = GENERATE(false, true);
  with_sole_voter([&](SoleVoter& voter) {
    voter.config.accepts_forwards = accepts;
    voter.start();
    CHECK(!voter.applies({voter.command("bad")}));
    CHECK(voter.applies({voter.command("good")}) == accepts);
  });
}

TEST_CASE("quorum input: a damaged frame ends a link but an unknown message is skipped") {
  with_sole_voter([](SoleVoter& voter) {
    voter.config.accepts_forwards = true;
    voter.start();
    const Slice first = voter.frame(raft::Introduction{});
    const Slice damaged = Slice::copy_of(std::string_view("\0\0\0\4\x27\x10\0\0", 8));
    const Slice unknown = Slice::copy_of(std::string_view("\0\0\0\4\x7f\x10\0\0", 8));
    CHECK(!voter.applies({damaged, voter.command("good")}));
    CHECK(!voter.applies({first, damaged, voter.command("good")}));
    CHECK(voter.applies({first, unknown, voter.command("good")}));
  });
}

TEST_CASE("quorum input: a node skips an invalid entry and stops at any other failure to apply") {
  with_sole_voter([](SoleVoter& voter) {
    voter.start();
    const raft::Index before = voter.node->applied();
    for (const Errc code : {Errc::invalid_argument, Errc::unsupported}) {
      voter.machine.apply_result = Error(code);
      voter.node->propose({Slice::copy_of("good")});
      voter.pass();
      CHECK(voter.node->applied() == before + 1);
    }
    CHECK(voter.ended == Errc::unsupported);
  });
}

TEST_CASE("quorum input: a node stops if its snapshot is damaged before it is installed") {
  with_sole_voter([](SoleVoter& voter) {
    voter.open();
    REQUIRE(replace_file(voter.env.disk, "quorum/snapshot-00000000000000000001-0000000000",
                         Slice::copy_of("garbage"), no_deadline));
    voter.start();
    CHECK(voter.ended == Errc::corrupt);
  });
}

TEST_CASE("quorum input: an address is valid only if the right node of this cluster answers") {
  with_sole_voter([](SoleVoter& voter) {
    voter.start();
    const auto check = [&](const auto&... sender) {
      const Endpoint address = voter.answering(voter.frame(raft::Introduction{}, sender...));
      return voter.node->check_address({mock_key.node, {}}, address);
    };
    CHECK(check(mock_key, "test", mock_process));
    CHECK(check(mock_key, "another", mock_process).error() == Errc::invalid_argument);
    CHECK(check(voter.config.self, "test", mock_process).error() == Errc::invalid_argument);
    CHECK(check(mock_key, "test", std::nullopt).error() == Errc::invalid_argument);
  });
}

TEST_CASE("quorum input: a peer that does not show its process or its history gets no link") {
  with_sole_voter([](SoleVoter& voter) {
    voter.config.accepts_forwards = true;
    voter.start();
    const raft::Forward command{true, Slice::copy_of("good")};
    const raft::Message message{mock_key, voter.config.self, voter.node->core().term(), command};
    const Slice without_history =
        concatenate(message_frame({"test", message, "", {}, mock_process}));
    const Slice without_process = voter.frame(command, mock_key, "test", std::nullopt);
    const Slice first = voter.frame(raft::Introduction{});

    CHECK(!voter.applies({without_process}));
    CHECK(!voter.applies({without_history}));
    CHECK(!voter.applies({first, without_history}));
    CHECK(voter.applies({first, without_process}));
  });
}

TEST_CASE("quorum input: the list of other histories is limited and omits the node's own id") {
  with_sole_voter([](SoleVoter& voter) {
    voter.start();
    ClusterMessage message = decode_message(voter.node->introduction()).value();
    raft::Lineage other = *message.history->lineage;
    other.founder = other.terms.back().leader = mock_process.incarnation;
    message.history->lineage = std::make_shared<raft::Lineage>(other);
    for (int id = 1; id < 1100; ++id) {
      message.message.from.node = raft::NodeId(id);
      REQUIRE(!voter.node->shares_history(message));
    }
    CHECK(voter.node->nodes_of_other_histories().size() == 1024);
    CHECK(voter.node->nodes_of_other_histories().at(0) == 2);
  });
}

TEST_CASE("quorum input: refused connections show a departure only if the settings say so") {
  const bool notices = GENERATE(false, true);
  with_sole_voter([&](SoleVoter& voter) {
    voter.config.notices_departures = notices;
    voter.start();
    CHECK(voter.node->has_departed(mock_key.node, {"n1", 1}) == notices);
  });
}

TEST_CASE("quorum input: a peer is lost with its last link, also if that one was always silent") {
  with_sole_voter([](SoleVoter& voter) {
    voter.start();
    Event hang_up;
    const Endpoint silent = voter.listen([&](auto&...) { CHECK(hang_up.wait()); });
    int losses = 0;
    TransportCallbacks owner;
    owner.deliver = [](const ClusterMessage&) {};
    owner.locate = [&](raft::NodeId) { return silent; };
    owner.history = [&] { return voter.node->core().history(); };
    owner.process = []() -> const raft::Process& { return mock_process; };
    owner.admit = [](auto&...) { return Result<>(); };
    owner.link_lost = [&](raft::NodeId) { ++losses; };
    Transport transport(voter.env, {"test", voter.config.self}, voter.node->authenticator(), owner);
    transport.send({voter.config.self, mock_key, raft::Term(), raft::Introduction{}});

    const Endpoint own = voter.listen([&](auto&... all) { transport.serve(all...); });
    auto talking = voter.env.network.connect(own, no_deadline).value();
    REQUIRE(write_all(*talking, voter.frame(raft::Introduction{}).bytes(), no_deadline));
    voter.pass();
    talking = nullptr;
    voter.pass();
    CHECK(losses == 0);
    hang_up.set();
    voter.pass();
    CHECK(losses == 1);
  });
}

TEST_CASE("quorum input: a sole voter that has moved adopts its new address") {
  with_sole_voter([](SoleVoter& voter) {
    voter.config.client_address = voter.config.bootstrap[voter.config.self.node] = {"n1", 1};
    voter.start();
    voter.pass(3s);
    voter.tasks.cancel();
    voter.tasks.join();
    voter.node.reset();

    SoleVoter moved(voter.env);
    moved.config.client_address = moved.config.bootstrap[mock_key.node] = {"n1", 2};
    moved.node = Node::open(moved.env, moved.config, moved.machine).value();
    CHECK(moved.node->has_moved());
    moved.start();
    moved.pass(3s);
    CHECK(!moved.node->has_moved());
  });
}

TEST_CASE("quorum input: a refusal names the host of a process that has no listeners") {
  Cluster cluster({}, {.workload = false});
  cluster.world().run_for(2s);
  cluster.call(0, [&](Env& env, Node& node) {
    const auto stream = env.network.connect(*node.config().listener, no_deadline).value();
    const raft::Message claim{cluster.machine(1).key, node.config().self, {}, raft::Observe{}};
    REQUIRE(write_all(*stream,
                      message_frame({"test", claim, "", node.core().history(), mock_process}),
                      no_deadline));
    const auto answer = decode_message(FrameReader(*stream, 1 << 20).next().value()).value();
    CHECK(std::get<raft::Introduction>(answer.message.body).refusal ==
          "the process at " + stream->peer().host + " has the id of node 2, which already runs");
  });
}

TEST_CASE("quorum input: a peer without a key is dialled only while the key is optional") {
  with_sole_voter([](SoleVoter& voter) {
    const Endpoint keyless =
        voter.listen([&](Stream& stream, const Slice& hello, const NextFrame& next) {
          Authenticator acceptor(voter.env, 2, std::nullopt);
          CHECK(acceptor.accept(stream, hello, next, no_deadline).error() == Errc::unsupported);
        });
    Authenticator strict(voter.env, 1, ClusterKey{});
    CHECK(strict.connect(2, keyless, no_deadline).error() == Errc::truncated);
    Authenticator lenient(voter.env, 1, ClusterKey{.required = false});
    CHECK(lenient.connect(2, keyless, no_deadline));
    const Endpoint garbled = voter.answering(Slice::copy_of(std::string(100, 'x')));
    CHECK(lenient.connect(2, garbled, no_deadline).error() == Errc::malformed);
  });
}

TEST_CASE("quorum input: a damaged or unchanged key file is not a change of the key") {
  const ClusterKey first{.secret = {1}};
  const std::vector<Result<ClusterKey>> files{Error(Errc::corrupt), first, ClusterKey{}};
  std::size_t reads = 0;
  std::vector<std::size_t> changed_at;
  sim::World world(sim::Options{});
  world.on_event([&](const sim::TraceEvent& event) {
    if (event.point != nullptr && event.point->name == std::string_view("auth.key_changed"))
      changed_at.push_back(reads);
  });
  world.add_node("n1", {"n1"}, [&](Env& env) {
    static_cast<void>(Authenticator(env, 1, first).follow_key([&] { return files.at(reads++); }));
  });
  world.run_for(3500ms);
  CHECK(changed_at == std::vector{files.size()});
}

TEST_CASE("quorum input: a leader ignores an append that claims to come from itself") {
  with_sole_voter([](SoleVoter& voter) {
    voter.start();
    voter.send({voter.frame(raft::AppendRequest{}, voter.config.self)});
    CHECK(voter.node->core().leads());
    CHECK(voter.ended == Errc::none);
  });
}

}  // namespace faultline::quorum::test
