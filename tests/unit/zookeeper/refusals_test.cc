// Tests what whole servers refuse: hostile clients and peers, requests beyond a limit, and data
// directories that are damaged or do not fit the settings. The servers run in the simulator.
#include <deque>

#include "codec/text_checkpoint.h"
#include "rig.h"
#include "runtime/frame_reader.h"
#include "runtime/read_only_disk.h"
#include "sim/world.h"
#include "tls/authority.h"
#include "zookeeper/server/directory.h"
#include "zookeeper/server/run_server.h"

namespace faultline::zookeeper {
namespace {

struct ServerRig {
  struct Server {
    sim::NodeId node{};
    Service* service = nullptr;
    Result<> ended{};
  };
  ServerConfig config{};  // The settings of the servers that are added next.
  std::deque<Server> servers{};
  sim::World world{{}};

  Server& add(const std::string& host, const sim::DiskImage& files = {}) {
    Server& server = servers.emplace_back();
    const auto program = [&server, own = config](Env& env) mutable {
      own.disk_reserve_bytes = 0;
      CHECK(own.complete());
      Event stop;
      server.ended = run_server(env, own, stop, {[&](Service& it) { server.service = &it; }});
    };
    server.node = world.add_node(host, {host}, program, {.start = false});
    world.restore(server.node, files);
    world.restart(server.node, 0s);
    return server;
  }
  /// Adds a member of an ensemble of three.
  Server& add(std::int32_t id, const sim::DiskImage& files = {}) {
    for (const int i : {1, 2, 3}) config.members[i] = {.address = {"zk" + std::to_string(i), 2888}};
    config.id = id;
    return add(config.members[id].address.host, files);
  }
  /// Lets the servers start, runs `program` on a new machine, and returns that machine's files.
  sim::DiskImage run(const sim::Program& program) {
    world.run_for(3s);
    const std::string name = "client" + std::to_string(world.node_count());
    const sim::NodeId node = world.add_node(name, {name}, program);
    world.run_for(1s);
    while (world.is_running(node) && world.now() < Time(100s)) world.run_for(1s);
    REQUIRE_FALSE(world.is_running(node));
    return world.back_up(node);
  }
};

struct RawClient {
  std::unique_ptr<Stream> stream;
  FrameReader frames{*stream, 1 << 20};

  static RawClient connect(Env& env, std::uint16_t port = 2181) {
    return {env.network.connect({"zk1", port}, no_deadline).value()};
  }
  Result<> send(const auto& record) {
    codec::Encoder encoder;
    write_frame(encoder, record);
    return write_all(*stream, std::move(encoder).finish(), no_deadline);
  }
  bool gets_response(const auto& record) { return send(record) && frames.next(); }
  bool open() { return gets_response(ConnectRequest{.timeout_ms = 20'000}); }
  ErrorCode ask(const Request& request) {
    CHECK(send(request));
    ResponseHeader header;
    CHECK(JuteReader(frames.next().value())(header));
    return header.error;
  }
  ErrorCode log_in(const Id& id) { return ask({.operation = {OpCode::auth}, .credentials = id}); }
};

TEST_CASE("refusals: a disabled or unsupported request does not reach the log") {
  ServerRig rig;
  rig.config.has_ttl_znodes = false;
  const bool may_reconfigure = rig.config.is_reconfig_enabled = GENERATE(false, true);
  const auto& server = rig.add("zk1");
  rig.run([&](Env& env) {
    auto client = RawClient::connect(env);
    CHECK(client.open());
    CHECK(client.ask({.operation = create("/a")}) == ErrorCode::ok);
    const Zxid zxid = server.service->replica.state().zxid;
    const Operation timed = create("/b", CreateMode::ttl);
    CHECK(client.ask({.operation = timed}) == ErrorCode::unimplemented);
    CHECK(client.ask(multi({erase("/a"), timed})) == ErrorCode::unimplemented);
    CHECK(client.ask({.operation = {OpCode::reconfig}, .reconfig = {.leaving = "2"}}) ==
          (may_reconfigure ? ErrorCode::unimplemented : ErrorCode::reconfig_disabled));
    CHECK(client.ask({.operation = {OpCode::sasl}}) == ErrorCode::auth_failed);
    CHECK(server.service->replica.state().zxid == zxid);

    auto headless = RawClient::connect(env);
    CHECK(headless.open());
    CHECK_FALSE(headless.gets_response(std::int32_t{1}));
  });
}

TEST_CASE("refusals: identities are limited in size, and x509 needs a certificate") {
  ServerRig rig;
  rig.config.client_port = 2181;
  rig.config.secure_client_port = 2281;
  rig.config.key_store = rig.config.trust_store = "store.pem";
  std::string pem;
  rig.run([&](Env& env) {
    const WallTime now = env.clock.wall_now();
    const auto made = tls::make_authority(env.secrets, {"ca", {}, now - 1h, now + 1h}).value();
    const auto own =
        tls::issue_certificate(env.secrets, made, {"zk1", {"zk1"}, now - 1h, now + 1h});
    pem = own.value().key + own->certificate + made.certificate;
  });
  rig.world.secret_files(rig.add("zk1").node)["store.pem"] = pem;
  rig.run([&](Env& env) {
    const tls::Source store{.text = pem};
    const auto context = tls::Context::open(env, tls::Role::client, {store, store, store}).value();
    RawClient secure{
        context->connect(RawClient::connect(env, 2281).stream, "zk1", no_deadline).value()};
    CHECK(secure.open());
    const Id large{"digest", std::string(1100, 'a') + ":password"};
    for (const Id& id : {Id{"x509", ""}, Id{"ip", ""}, large, large})
      CHECK(secure.log_in(id) == ErrorCode::ok);
    CHECK(secure.log_in({"digest", "b" + large.id}) == ErrorCode::auth_failed);

    auto plain = RawClient::connect(env);
    CHECK(plain.open());
    CHECK(plain.log_in({"x509", "CN=zk1"}) == ErrorCode::auth_failed);
  });
}

TEST_CASE("refusals: a client beyond the limit of sessions or connections gets no session") {
  ServerRig rig;
  CHECK(rig.config.set(GENERATE(as<std::string>(), "maxSessions", "maxCnxns", "maxClientCnxns"),
                       "1"));
  const auto& server = rig.add("zk1");
  rig.run([&](Env& env) {
    auto first = RawClient::connect(env);
    CHECK(first.open());
    CHECK_FALSE(RawClient::connect(env).open());
    CHECK(server.service->replica.state().sessions.size() == 1);
  });
}

TEST_CASE("refusals: a client that does not read is throttled, and closed if others need memory") {
  ServerRig rig;
  const bool is_scarce = GENERATE(false, true);
  if (is_scarce) rig.config.traffic_bytes_max = 1 << 20;
  const auto& server = rig.add("zk1");
  rig.run([&](Env& env) {
    const Request write{.operation = set("/", std::string(300'000, 'x'))};
    auto slow = RawClient::connect(env);
    CHECK(slow.open());
    CHECK(slow.ask(write) == ErrorCode::ok);
    for (int i = 0; i < 100; ++i) CHECK(slow.send(Request{.operation = {OpCode::get_data, "/"}}));
    CHECK(sleep_until(env.clock.now() + 3s));
    CHECK(server.service->memory.used() < 2 << 20);
    CHECK(server.service->connections().size() == 1);

    auto other = RawClient::connect(env);
    CHECK(other.open());
    CHECK(other.ask(write) == ErrorCode::ok);
    CHECK(server.service->connections().size() == (is_scarce ? 1 : 2));
    CHECK(server.service->replica.state().sessions.size() == 2);
  });
}

TEST_CASE("refusals: one round expires no more sessions than fit into maxEphemeralBytes") {
  ServerRig rig;
  rig.config.ephemeral_bytes_max = 400;  // An empty session counts as 200 bytes.
  const auto& server = rig.add("zk1");
  rig.run([&](Env& env) {
    for (int i = 0; i < 5; ++i) CHECK(RawClient::connect(env).open());
  });
  const auto& sessions = server.service->replica.state().sessions;
  for (std::size_t before = 5; before > 0; before = sessions.size()) {
    rig.world.run_for(100ms);
    REQUIRE(before - sessions.size() <= 2);
    REQUIRE(rig.world.now() < Time(60s));
  }
}

TEST_CASE("refusals: the peer port ignores an inquiry without the required cluster key") {
  ServerRig rig;
  const bool required = GENERATE(false, true);
  rig.config.cluster_key = ClusterKey{.required = required};
  rig.add(1);
  rig.run([&](Env& env) {
    constexpr std::int32_t inquiry = 9998 << 16;
    CHECK(RawClient::connect(env, 2888).gets_response(inquiry) == !required);
  });
}

TEST_CASE("refusals: a replica skips a malformed batch, and fails 256 MiB ahead of its disk") {
  ServerRig rig;
  const auto& server = rig.add("zk1");
  rig.world.run_for(3s);
  quorum::StateMachine& machine = server.service->replica;
  raft::Entry entry{.at = {}, .body = raft::Command{Slice::copy_of(std::string(1 << 20, '\xff'))}};
  entry.at.index = raft::Index(1000);
  for (int i = 0; i < 255; ++i) REQUIRE(machine.apply(entry).error() == Errc::invalid_argument);
  CHECK_FALSE(machine.apply(entry));
  CHECK(machine.apply(entry).error() == Errc::no_space);
}

TEST_CASE("refusals: a server explains why its data directory does not fit the ensemble") {
  ServerRig rig;
  rig.add(1);
  const auto& second = rig.add(2);
  rig.world.run_for(10s);
  CHECK(second.service->why_not_ready().empty());
  const auto check_reason = [&](const ServerRig::Server& server, std::string_view expected) {
    rig.world.run_for(10s);
    const std::string why =
        server.ended ? server.service->why_not_ready() : server.ended.error().detail;
    CAPTURE(why);
    CHECK(why.find(expected) != std::string::npos);
  };

  SECTION("a copy of a member") {
    rig.config.members[2].address.host = "copy";
    check_reason(rig.add("copy", rig.world.back_up(second.node)), "other nodes refuse this one");
    rig.config.members.clear();
    check_reason(rig.add("alone", rig.world.back_up(second.node)), "a member of an ensemble");
  }
  SECTION("a late import") {
    State state = State::initial();
    const auto files = rig.run([&](Env& env) { CHECK(write_import(env, state)); });
    check_reason(rig.add(3, files), "has begun without the data");
  }
  SECTION("a standalone server, which only empty servers join") {
    ServerRig other;
    other.config.id = 3;
    const auto files = other.run(
        [&](Env& env) { CHECK(format_directory(env, other.config, Founding::found_alone, {})); });
    if (GENERATE(false, true)) return check_reason(rig.add(3, files), "founded another ensemble");

    other.add(1);
    other.world.run_for(1s);
    const auto& founder = other.add(3, files);
    other.world.run_for(10s);
    CHECK(founder.ended);
    check_reason(rig.add(3, other.world.back_up(founder.node)), "another history");
  }
}

TEST_CASE("refusals: a damaged import or identity is not used, and a disk error is no damage") {
  ServerRig rig;
  rig.run([&](Env& env) {
    const sim::NodeId node = rig.world.current_node();
    State state = State::initial();
    CHECK(write_import(env, state));
    CHECK(read_import(env).value().zxid == state.zxid);
    std::string changed(as_text(*rig.world.peek(node, "imported")));
    changed[changed.size() / 2] ^= 1;
    for (const std::string& bytes : {changed, changed.substr(0, 20)}) {
      CHECK(replace_file(env.disk, "imported", Slice::copy_of(bytes), no_deadline));
      CHECK(read_import(env).error() == Errc::corrupt);
    }

    CHECK(format_directory(env, rig.config, Founding::found_alone, {}));
    CHECK(write_import(env, state).error() == Errc::already_exists);
    rig.world.stall_disk(node, disk_timeout + 1s);
    CHECK(read_identity(env).error() == Errc::timed_out);

    const Slice partial = codec::seal_checkpoint("server 7\ndirectory 1 7\n");
    CHECK(replace_file(env.disk, "identity", partial, no_deadline));
    ReadOnlyDisk read_only(env.disk);
    Env inspecting = read_only.in(env);
    CHECK(read_identity(inspecting).value()->key.node.value() == 1);
    rig.world.fail_next_write(node, "identity");
    CHECK(read_identity(env).error() == Errc::io_error);
    CHECK(replace_file(env.disk, "identity.copy", partial, no_deadline));
    CHECK(read_identity(env).error().detail.starts_with("both copies"));
  });
}

}  // namespace
}  // namespace faultline::zookeeper
