// Tests large reads and writes on other threads, in plain text and with TLS.
#include <algorithm>
#include <array>
#include <functional>
#include <latch>
#include <thread>
#include <vector>

#include "catch2.h"
#include "open_world.h"
#include "runtime/sync.h"
#include "tls/authority.h"
#include "tls/context.h"

using namespace faultline;

namespace {

constexpr std::size_t large_bytes = 600'000;

struct ConnectedPair {
  explicit ConnectedPair(Env& env) {
    const std::unique_ptr<Listener> listener = *env.network.listen({"127.0.0.1", 0});
    client = *env.network.connect(listener->local(), test_deadline(env));
    server = *listener->accept(test_deadline(env));
    client_socket = client.get();
  }

  void secure(Env& env, const std::string& suites) {
    const WallTime now = env.clock.wall_now();
    const tls::Identity authority =
        *tls::make_authority(env.secrets, {"a", {}, now - 1h, now + 1h});
    const tls::Identity own =
        *tls::issue_certificate(env.secrets, authority, {"s", {"127.0.0.1"}, now - 1h, now + 1h});
    tls::Settings of_client{.trust = {.text = authority.certificate}};
    of_client.cipher_suites = suites;
    tls::Settings of_server = of_client;
    of_server.key = {.text = own.key};
    of_server.chain = {.text = own.certificate};

    TaskGroup ends(env.tasks);
    ends.spawn("server", [&] {
      const auto context = *tls::Context::open(env, tls::Role::server, of_server);
      REQUIRE(context->accept(server)->handshake(test_deadline(env)));
    });
    const auto context = *tls::Context::open(env, tls::Role::client, of_client);
    client = *context->connect(std::move(client), "127.0.0.1", test_deadline(env));
    ends.join();
  }

  std::unique_ptr<Stream> client;
  std::unique_ptr<Stream> server;
  Stream* client_socket = nullptr;  // Below TLS.
};

/// An empty suite means plain text. The last one draws random bytes for each record.
constexpr std::array<const char*, 3> suites_to_try{"", "TLS_AES_128_GCM_SHA256",
                                                   "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"};

void with_each_pair(const std::function<void(Env&, ConnectedPair&)>& body) {
  for (const IoBackend backend : available_backends()) {
    open_world_for(4, backend)->run([&](Env& env) {
      for (const std::string suite : suites_to_try) {
        INFO("backend " << static_cast<int>(backend) << ", suite " << suite);
        ConnectedPair pair(env);
        if (!suite.empty()) pair.secure(env, suite);
        body(env, pair);
      }
    });
  }
}

/// The period is a prime, so a piece that is lost or repeated shifts all that follows.
Bytes test_pattern(std::size_t size) {
  static const std::vector<std::uint8_t> pattern = [] {
    std::vector<std::uint8_t> bytes(8 << 20);
    for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<std::uint8_t>(i % 251);
    return bytes;
  }();
  return Bytes(pattern).first(size);
}

bool is_pattern(Bytes bytes) { return as_text(bytes) == as_text(test_pattern(bytes.size())); }

std::size_t sample_size(RandomStream& random, std::size_t left) {
  const std::size_t most = random.chance({1, 2}) ? 5000 : 2'500'000;
  return std::min<std::size_t>(left, 1 + random.below(most));
}

/// A third of the calls have no time to wait.
Time sample_deadline(Env& env, RandomStream& random) {
  return random.chance({1, 3}) ? env.clock.now() : test_deadline(env);
}

void send_in_pieces(Env& env, Stream& stream, Bytes rest, RandomStream random) {
  while (!rest.empty()) {
    const Bytes all = rest.first(sample_size(random, rest.size()));
    const std::size_t cut = random.below(all.size());
    const std::array pieces{all.first(cut), all.subspan(cut)};
    const Result<std::size_t> count = stream.write_some(pieces, sample_deadline(env, random));
    if (count.error() == Errc::timed_out) continue;
    REQUIRE(count);
    rest = rest.subspan(*count);
  }
  REQUIRE(stream.shutdown_write());
}

void receive_in_pieces(Env& env, Stream& stream, std::size_t size, RandomStream random) {
  Buffer received(size);
  for (MutableBytes rest = received.bytes(); !rest.empty();) {
    const MutableBytes part = rest.first(sample_size(random, rest.size()));
    const Result<std::size_t> count = stream.read_announced(part, sample_deadline(env, random));
    if (count.error() == Errc::timed_out) continue;
    REQUIRE(count.value() > 0);
    rest = rest.subspan(*count);
  }
  CHECK(is_pattern(received.bytes()));
  CHECK(stream.read_announced(received.bytes(), test_deadline(env)).value() == 0);
}

}  // namespace

TEST_CASE("transfers: both directions at once keep every byte, with any sizes and timeouts") {
  std::uint64_t seed = 0;
  with_each_pair([&](Env& env, ConnectedPair& pair) {
    const RandomSource source(++seed);
    const Bytes all = test_pattern(8 << 20);
    TaskGroup fibers(env.tasks);
    fibers.spawn("up", [&] { send_in_pieces(env, *pair.client, all, source.stream("a")); });
    fibers.spawn("down", [&] { send_in_pieces(env, *pair.server, all, source.stream("b")); });
    fibers.spawn("in",
                 [&] { receive_in_pieces(env, *pair.client, all.size(), source.stream("c")); });
    receive_in_pieces(env, *pair.server, all.size(), source.stream("d"));
    fibers.join();
  });
}

TEST_CASE("transfers: a read gets what has arrived by its deadline, and delays no later read") {
  with_each_pair([](Env& env, ConnectedPair& pair) {
    Buffer buffer(large_bytes);
    CHECK(pair.server->read_announced(buffer.bytes(), env.clock.now()).error() == Errc::timed_out);

    REQUIRE(write_all(*pair.client, test_pattern(20'000), test_deadline(env)));
    std::size_t filled = 0;
    while (filled < 20'000) {
      const MutableBytes rest = buffer.bytes().subspan(filled);
      const auto count = pair.server->read_announced(rest, after(env.clock.now(), 5ms));
      if (count.error() != Errc::timed_out) filled += count.value();
    }
    CHECK(is_pattern(buffer.bytes().first(filled)));

    TaskGroup fibers(env.tasks);
    fibers.spawn("writer", [&] { REQUIRE(write_all(*pair.client, as_bytes("x"), no_deadline)); });
    CHECK(pair.server->read_some(buffer.bytes(), test_deadline(env)).value() == 1);
    fibers.join();
  });
}

TEST_CASE("transfers: a read that waits for many bytes sees the end of the stream") {
  with_each_pair([](Env& env, ConnectedPair& pair) {
    TaskGroup fibers(env.tasks);
    fibers.spawn("writer", [&] {
      REQUIRE(write_all(*pair.client, test_pattern(50'000), no_deadline));
      REQUIRE(pair.client->shutdown_write());
    });
    Buffer buffer(large_bytes);
    const Result<> read = read_exactly(*pair.server, buffer.bytes(), no_deadline);
    CHECK(read.error().detail == "end of stream after 50000 of 600000 bytes");
    fibers.join();
  });
}

TEST_CASE("transfers: a reset ends a large read or a large write, at either end") {
  for (const bool is_own : {false, true}) {
    for (const bool reads : {false, true}) {
      with_each_pair([&](Env& env, ConnectedPair& pair) {
        Buffer buffer(large_bytes);
        TaskGroup fibers(env.tasks);
        fibers.spawn("caller", [&] {
          Result<> moved;
          while (moved)
            moved = reads ? read_exactly(*pair.server, buffer.bytes(), no_deadline)
                          : write_all(*pair.server, test_pattern(large_bytes), no_deadline);
          CHECK(moved.error() == (is_own ? Errc::closed : Errc::connection_reset));
        });
        REQUIRE(yield());
        (is_own ? pair.server : pair.client)->reset();
        fibers.join();
      });
    }
  }
}

// The kernel tells only one call of a reset.
TEST_CASE(
    "transfers: a reader tells a reset from an end, also if a write has met the reset first") {
  for (const IoBackend backend : available_backends()) {
    for (const bool is_reset : {true, false}) {
      CAPTURE(static_cast<int>(backend), is_reset);
      open_world_for(2, backend)->run([&](Env& env) {
        const ConnectedPair pair(env);
        if (is_reset) pair.client->reset();
        if (!is_reset) REQUIRE(pair.client->shutdown_write());
        while (!pair.server->peer_has_ended()) REQUIRE(yield());

        std::latch has_sent(1);
        std::latch has_read(1);
        TaskGroup fibers(env.tasks);
        fibers.spawn("writer", [&] {
          CHECK(pair.server->transfers()->run([&](SocketCalls& socket) {
            socket.send(as_bytes("x"));
            has_sent.count_down();
            has_read.wait();
          }));
        });
        REQUIRE(yield());
        has_sent.wait();
        Buffer buffer(1);
        const Result<std::size_t> read = pair.server->read_some(buffer.bytes(), test_deadline(env));
        has_read.count_down();
        CHECK(read.error().code == (is_reset ? Errc::connection_reset : Errc::none));
        fibers.join();
      });
    }
  }
}

TEST_CASE("transfers: a waiting reader sees a reset that a write has met first") {
  with_each_pair([](Env& env, ConnectedPair& pair) {
    Buffer buffer(large_bytes);
    TaskGroup fibers(env.tasks);
    fibers.spawn("reader", [&] {
      CHECK(pair.server->read_some(buffer.bytes(), no_deadline).error() == Errc::connection_reset);
    });
    REQUIRE(yield());
    pair.client->reset();
    while (write_all(*pair.server, test_pattern(large_bytes), no_deadline)) continue;
    fibers.join();
  });
}

TEST_CASE("transfers: a damaged record ends a large read after the bytes before it") {
  with_each_pair([](Env& env, ConnectedPair& pair) {
    if (pair.client.get() == pair.client_socket) return;
    TaskGroup fibers(env.tasks);
    fibers.spawn("writer", [&] {
      REQUIRE(write_all(*pair.client, test_pattern(200'000), no_deadline));
      const std::string record = std::string("\x17\x03\x03\x00\x40", 5) + std::string(0x40, 'x');
      REQUIRE(write_all(*pair.client_socket, as_bytes(record), no_deadline));
      REQUIRE(pair.client_socket->shutdown_write());
    });
    Buffer buffer(large_bytes);
    CHECK(read_exactly(*pair.server, buffer.bytes(), no_deadline).error() ==
          Errc::connection_reset);
    CHECK(is_pattern(buffer.bytes().first(200'000)));
    fibers.join();
  });
}

TEST_CASE("transfers: one runs on another thread, and a cancelled caller waits for its end") {
  open_world_for(2)->run([](Env& env) {
    const ConnectedPair pair(env);
    std::latch release(1);
    std::thread::id thread;
    TaskGroup fibers(env.tasks);
    fibers.spawn("caller", [&] {
      CHECK(pair.server->transfers()->run([&](SocketCalls&) {
        release.wait();
        thread = std::this_thread::get_id();
      }));
    });
    REQUIRE(yield());
    fibers.cancel();
    REQUIRE(yield());
    CHECK(fibers.size() == 1);
    release.count_down();
    fibers.join();
    CHECK(thread != std::this_thread::get_id());
  });
}

TEST_CASE("transfers: there are none with one processor") {
  open_world_for(1)->run(
      [](Env& env) { CHECK(ConnectedPair(env).server->transfers() == nullptr); });
}
