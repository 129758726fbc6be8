#include "rig.h"

using namespace faultline;
using namespace faultline::tls;
using Catch::Matchers::ContainsSubstring;

namespace {

Blob noise(std::uint64_t seed, std::size_t size) {
  RandomStream random(seed);
  Blob bytes(size);
  for (std::uint8_t& byte : bytes) byte = static_cast<std::uint8_t>(random.next());
  return bytes;
}

Blob read_to_end(Env& env, Stream& stream) {
  RandomStream random = env.random.stream("reads");
  Blob all;
  for (;;) {
    Blob buffer(1 + random.below(random.chance({1, 2}) ? 2000 : 100'000));
    const Result<std::size_t> count =
        stream.read_some(buffer, after(env.clock.now(), random.between(0us, 500us)));
    if (count.error() == Errc::timed_out) continue;
    if (*count == 0) return all;
    all.insert(all.end(), buffer.begin(), buffer.begin() + static_cast<std::ptrdiff_t>(*count));
  }
}

/// Writes different bytes in each attempt, to detect an attempt that writes data despite its
/// timeout. Returns the bytes that were written.
Blob write_with_short_deadlines(Env& env, Stream& stream, int& timeouts) {
  RandomStream random = env.random.stream("writes");
  const Blob source = noise(1, 200'000);
  Blob written;
  while (written.size() < 400'000) {
    std::vector<Bytes> pieces{Bytes(source).subspan(random.below(1000), 1)};
    for (std::uint64_t more = random.below(5); more > 0; --more) {
      const std::size_t size = random.below(random.chance({1, 2}) ? 3 : 60'000);
      pieces.push_back(Bytes(source).subspan(random.below(1000), size));
    }
    const Result<std::size_t> count =
        stream.write_some(pieces, after(env.clock.now(), random.between(0us, 500us)));
    timeouts += count ? 0 : 1;
    if (count.error() == Errc::timed_out) continue;
    const std::size_t end = written.size() + *count;
    for (const Bytes piece : pieces) written.insert(written.end(), piece.begin(), piece.end());
    written.resize(end);
  }
  REQUIRE(stream.shutdown_write());
  return written;
}

std::uint64_t run_both_ways(std::uint64_t seed, const std::string& protocols) {
  sim::Options options{.seed = seed, .random_schedule = true};
  options.link.short_read = options.link.short_write = options.link.small_window = {1, 3};
  Rig rig(options);
  rig.client.protocols = protocols;
  rig.server.client_auth = ClientAuth::required;
  Rig::present(rig.client, rig.issue("alice", {}, rig.authority));
  int timeouts = 0;
  rig.run(Rig::echo, [&](Env& env, Stream& stream) {
    Blob written;
    TaskGroup writer(env.tasks);
    writer.spawn("writer", [&] { written = write_with_short_deadlines(env, stream, timeouts); });
    const Blob echoed = read_to_end(env, stream);
    writer.join();
    REQUIRE((echoed == written));
  });
  REQUIRE(timeouts > 0);
  return rig.world.hash();
}

}  // namespace

TEST_CASE(
    "tls: a reader and a writer with short deadlines share a stream, and a seed gives the same run "
    "twice") {
  for (const char* protocols : {"TLSv1.2", "TLSv1.3"}) {
    for (std::uint64_t seed = 1; seed <= 3; ++seed)
      REQUIRE(run_both_ways(seed, protocols) == run_both_ways(seed, protocols));
  }
}

TEST_CASE("tls: the bytes on the wire are a function of the seed, and hide the data") {
  const auto wire_of = [](std::uint64_t seed) {
    Rig rig({.seed = seed});
    std::string wire;
    rig.world.tap().on_write = [&](const auto&, Bytes bytes) { wire += as_text(bytes); };
    rig.run();
    return wire;
  };
  REQUIRE((wire_of(1) == wire_of(1)));
  REQUIRE((wire_of(1) != wire_of(2)));
  REQUIRE(wire_of(1).find("hello") == std::string::npos);
}

TEST_CASE(
    "tls: the last write arrives even if its deadline passed while the peer was not reading") {
  Rig rig;
  const Blob data = noise(2, 100'000);
  rig.run(
      [&](Env& env, Stream& stream) {
        REQUIRE(sleep_until(after(env.clock.now(), 1s)));
        Blob got(data.size());
        REQUIRE(read_exactly(stream, got, after(env.clock.now(), 1s)));
        REQUIRE((got == data));
      },
      [&](Env& env, Stream& stream) {
        REQUIRE(write_all(stream, Bytes(data), after(env.clock.now(), 1ms)));
        REQUIRE(sleep_until(after(env.clock.now(), 5s)));
      });
}

TEST_CASE("tls: a stream that is destroyed with unsent records resets its connection") {
  Rig rig;
  rig.run(
      [](Env& env, Stream& stream) {
        REQUIRE(sleep_until(after(env.clock.now(), 1s)));
        Blob got(100'000);
        REQUIRE(read_exactly(stream, got, no_deadline).error() == Errc::connection_reset);
      },
      [](Env& env, Stream& stream) {
        REQUIRE(write_all(stream, Bytes(noise(2, 100'000)), after(env.clock.now(), 1ms)));
      });
  REQUIRE(rig.world.open_connections() == 0);
}

TEST_CASE("tls: a client refuses a server that it cannot verify, and says why") {
  Rig rig;
  std::string why;
  SECTION("another authority") {
    Rig::present(rig.server, rig.issue("server", {"server.example"}, rig.another_authority()));
    why = "certificate of CN=server is refused";
  }
  SECTION("another host") {
    rig.host = "alias.example";
    why = "hostname mismatch; its names are [DNS:server.example]";
  }
  SECTION("expired by the node's clock") {
    rig.client_delay = 25h;
    why = "expired";
  }
  SECTION("no common version") {
    rig.server.protocols = "TLSv1.3";
    rig.client.cipher_suites = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    why = "protocol version";
  }
  rig.run();
  REQUIRE_THAT(rig.connected.error().detail, ContainsSubstring(why));
  REQUIRE(rig.accepted.error() == Errc::invalid_argument);
}

TEST_CASE("tls: a client that does not verify hosts takes any name") {
  Rig rig;
  rig.host = "alias.example";
  rig.client.verifies_host = false;
  rig.run();
  REQUIRE(rig.connected);
}

TEST_CASE("tls: a server identifies a client only by a requested and trusted certificate") {
  const ClientAuth auth = GENERATE(ClientAuth::none, ClientAuth::requested, ClientAuth::required);
  const std::string shown = GENERATE("nothing", "trusted", "foreign");
  Rig rig;
  rig.server.client_auth = auth;
  if (shown != "nothing")
    Rig::present(
        rig.client,
        rig.issue("Acme, Inc", {}, shown == "trusted" ? rig.authority : rig.another_authority()));
  rig.run();
  CHECK(rig.accepted.has_value() == (auth == ClientAuth::none || shown == "trusted" ||
                                     (auth == ClientAuth::requested && shown == "nothing")));
  CHECK(rig.client_name.value_or("") ==
        (auth != ClientAuth::none && shown == "trusted" ? "CN=Acme\\, Inc" : ""));
}

TEST_CASE("tls: a client whose subject matches no rule is refused") {
  Rig rig;
  rig.server.client_auth = ClientAuth::required;
  rig.server.principal_rules = "RULE:CN=b.*/b/";
  Rig::present(rig.client, rig.issue("alice", {}, rig.authority));
  rig.run();
  REQUIRE_THAT(rig.accepted.error().detail, ContainsSubstring("matches CN=alice"));
}

TEST_CASE("tls: a server serves plain text only if its settings allow that") {
  Rig rig;
  rig.server.allows_plaintext = GENERATE(false, true);
  rig.client_has_tls = GENERATE(false, true);
  rig.run();
  REQUIRE(rig.accepted.has_value() == (rig.client_has_tls || rig.server.allows_plaintext));
}
