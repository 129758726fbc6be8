// Tests handshakes whose steps run on real threads. The sanitizers see what this test cannot: a
// thread that ends after the library, and still refers to it.
#include "catch2.h"
#include "runtime/asio/real_world.h"
#include "tls/authority.h"
#include "tls/context.h"

namespace faultline::tls {

TEST_CASE("tls: handshakes on real threads succeed or fail each for its own reason") {
  constexpr int pairs = 8;
  int accepted = 0;
  int greeted = 0;
  int refused_by_name = 0;
  RealWorld::open({IoBackend::epoll, "", TraceLevel::error, ""}).value()->run([&](Env& env) {
    const WallTime now = env.clock.wall_now();
    const Identity authority = *make_authority(env.secrets, {"authority", {}, now - 1h, now + 1h});
    const Identity own =
        *issue_certificate(env.secrets, authority, {"server", {"right"}, now - 1h, now + 1h});
    const auto server = *Context::open(
        env, Role::server, {.key = {.text = own.key}, .chain = {.text = own.certificate}});
    const auto client =
        *Context::open(env, Role::client, {.trust = {.text = authority.certificate}});
    const auto listener = *env.network.listen({"127.0.0.1", 0});

    TaskGroup ends(env.tasks);
    for (int i = 0; i < pairs; ++i) {
      auto outgoing = *env.network.connect(listener->local(), no_deadline);
      ends.spawn("server", [&, stream = *listener->accept(no_deadline)]() mutable {
        if (server->accept(stream)->handshake(no_deadline)) ++accepted;
        static_cast<void>(write_all(*stream, as_bytes("hi"), no_deadline));
      });
      ends.spawn("client", [&, i, stream = std::move(outgoing)]() mutable {
        auto secure =
            client->connect(std::move(stream), i % 2 == 0 ? "right" : "wrong", no_deadline);
        std::array<std::uint8_t, 2> greeting{};
        if (secure && read_exactly(**secure, greeting, no_deadline)) ++greeted;
        if (!secure && secure.error().detail.contains("[DNS:right]")) ++refused_by_name;
      });
    }
    ends.join();
  });
  CHECK(accepted == pairs / 2);
  CHECK(greeted == pairs / 2);
  CHECK(refused_by_name == pairs / 2);
}

}  // namespace faultline::tls
