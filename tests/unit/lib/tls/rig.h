// A simulated server and client with TLS between them.
#pragma once

#include <functional>
#include <string>

#include "catch2.h"
#include "runtime/sync.h"
#include "sim/world.h"
#include "tls/authority.h"
#include "tls/context.h"

namespace faultline::tls {

struct Rig {
  using Talk = std::function<void(Env& env, Stream& stream)>;

  explicit Rig(const sim::Options& options = {}) : world(options) {}

  Identity issue(const std::string& name, std::vector<std::string> hosts, const Identity& by,
                 Duration lifetime = 24h) {
    return *issue_certificate(env.secrets, by,
                              {name, std::move(hosts), start - 1h, start + lifetime});
  }
  Identity another_authority() {
    return *make_authority(env.secrets, {"authority", {}, start - 1h, start + 1000h});
  }
  static void present(Settings& settings, const Identity& identity) {
    settings.key = {.text = identity.key};
    settings.chain = {.text = identity.certificate};
  }

  /// Runs one connection. Each side calls its function if its handshake succeeds.
  void run(const Talk& as_server = echo, const Talk& as_client = greet) {
    world.add_node("server", {"server.example", "alias.example"}, [&](Env& own) {
      const std::unique_ptr<Context> context = *Context::open(own, Role::server, server);
      std::unique_ptr<Stream> stream = *(*own.network.listen({"0.0.0.0", 1}))->accept(no_deadline);
      TlsStream* const secure = context->accept(stream);
      accepted = secure->handshake(after(own.clock.now(), 60s));
      client_name = secure->client_name();
      if (accepted) as_server(own, *stream);
      ++ends;
    });
    world.add_node("client", {}, [&](Env& own) {
      REQUIRE(sleep_until(after(own.clock.now(), client_delay)));
      const std::unique_ptr<Context> context = *Context::open(own, Role::client, client);
      Result<std::unique_ptr<Stream>> stream = own.network.connect({host, 1}, no_deadline);
      if (client_has_tls) stream = context->connect(*std::move(stream), host, no_deadline);
      connected = stream ? Result<>() : stream.error();
      if (stream) as_client(own, **stream);
      ++ends;
    });
    world.run_for(1000h);
    REQUIRE(ends == 2);
  }

  static void echo(Env&, Stream& stream) {
    std::array<std::uint8_t, 700> buffer{};
    while (const Result<std::size_t> count = stream.read_some(buffer, no_deadline)) {
      if (*count == 0) break;
      REQUIRE(write_all(stream, Bytes(buffer).first(*count), no_deadline));
    }
    static_cast<void>(stream.shutdown_write());
  }
  static void greet(Env&, Stream& stream) {
    std::array<std::uint8_t, 5> response{};
    if (write_all(stream, as_bytes("hello"), no_deadline) &&
        read_exactly(stream, response, no_deadline))
      REQUIRE(as_text(response) == "hello");
  }

  sim::World world;
  sim::NodeId operator_node =
      world.add_node("operator", {}, [](Env&) { static_cast<void>(sleep_until(no_deadline)); });
  Env& env = world.env(operator_node);
  WallTime start = env.clock.wall_now();
  Identity authority = another_authority();
  Identity server_identity = issue("server", {"server.example"}, authority);
  Settings server{.key = {.text = server_identity.key},
                  .chain = {.text = server_identity.certificate},
                  .trust = {.text = authority.certificate}};
  Settings client{.trust = {.text = authority.certificate}};
  std::string host = "server.example";
  Duration client_delay = 1ms;
  bool client_has_tls = true;

  Result<> accepted;
  Result<> connected;
  std::optional<std::string> client_name;
  int ends = 0;
};

}  // namespace faultline::tls
