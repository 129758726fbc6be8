// Tests logins in the simulator: their share of the thread, and their renewal under load.
// tests/interop/test_sasl.py covers the mechanisms and the states.
#include "broker/client/connection.h"
#include "broker/client/security.h"
#include "broker/protocol/messages/metadata.h"
#include "broker/security/web/read_url.h"
#include "broker/server/login_budget.h"
#include "broker_world.h"

namespace faultline {

TEST_CASE("login: a flood gets its share of the time, and delays another host by one step") {
  sim::World world({});
  int flood_steps = 0;
  Duration other_waited = 1h;
  world.add_node("node", {}, [&](Env& env) {
    LoginBudget budget(env.clock, 25);
    TaskGroup flood(env.tasks);
    for (int i = 0; i < 500; ++i) {
      flood.spawn("flood", [&] {
        while (budget.spend("attacker", 1ms, no_deadline)) ++flood_steps;
      });
    }
    REQUIRE(sleep_until(after(env.clock.now(), 3s)).has_value());
    const Time begin = env.clock.now();
    REQUIRE(budget.spend("other", 1ms, no_deadline).has_value());
    other_waited = env.clock.now() - begin;
    CHECK(budget.spend("attacker", 1ms, after(env.clock.now(), 100ms)).error() == Errc::timed_out);
  });
  world.run_for(4s);
  CHECK(flood_steps > 950);  // The budget is a quarter of 3 s, plus a quarter of 1 s saved up.
  CHECK(flood_steps < 1050);
  CHECK(other_waited <= 8ms);
}

TEST_CASE("login: a client renews its login between the calls of many fibers, on one connection") {
  BrokerConfig config = test_config();
  REQUIRE(
      read_properties(
          config, "",
          "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT\nsasl.enabled.mechanisms=PLAIN\n"
          "sasl.jaas.config=Module required user_alice=secret;\nconnections.max.reauth.ms=500")
          .has_value());
  BrokerWorld broker(config);
  broker.as_client([&](Env& env) {
    const auto security = std::make_shared<client::ClientSecurity>(
        *client::security_of({{"security.protocol", "SASL_PLAINTEXT"},
                              {"sasl.mechanism", "PLAIN"},
                              {"sasl.username", "alice"},
                              {"sasl.password", "secret"}}));
    TaskGroup fibers(env.tasks);
    const auto connection =
        client::Connection::open(env, fibers, broker_address, {.security = security}, no_deadline)
            .value();
    const Time end = after(env.clock.now(), 3s);
    TaskGroup callers(env.tasks);
    for (int i = 0; i < 5; ++i) {
      callers.spawn("caller", [&] {
        while (env.clock.now() < end)
          REQUIRE(connection->call(protocol::MetadataRequest{}, {}).has_value());
      });
    }
    callers.join();
    REQUIRE(sleep_until(after(env.clock.now(), 2s)).has_value());
    CHECK(connection->call(protocol::MetadataRequest{}, {}).has_value());
  });
}

TEST_CASE("login: only a bounded HTTP response with status 200 is accepted from an issuer") {
  sim::World world({});
  std::string response;
  world.add_node("issuer", {"issuer"}, [&](Env& env) {
    const auto listener = env.network.listen({"issuer", 80}).value();
    while (const auto stream = listener->accept(no_deadline)) {
      std::string request;
      for (Blob piece(256); !request.ends_with("\r\n\r\n");)
        request += as_text(Bytes(piece).first((*stream)->read_some(piece, no_deadline).value()));
      CHECK(request.starts_with("GET /keys HTTP/1.0\r\nHost: issuer\r\n"));
      (void)write_all(**stream, as_bytes(response), no_deadline);
    }
  });
  world.run_for(1s);
  int clients = 0;
  const auto read = [&](const std::string& served, const char* url = "http://issuer/keys") {
    response = served;
    Result<std::string> body = Error(Errc::timed_out);
    world.add_node("client-" + std::to_string(++clients), {},
                   [&](Env& env) { body = web::read_url(env, url, no_deadline); });
    world.run_for(1min);
    return body;
  };
  const std::string valid = "HTTP/1.1 200 OK\r\nServer: s\r\n\r\n{}";
  CHECK(read(valid).value() == "{}");
  CHECK(read(valid, "ftp://issuer/keys").error() == Errc::invalid_argument);
  CHECK(read(valid + std::string(1 << 20, ' ')).error() == Errc::too_large);
  CHECK(read("HTTP/1.1 302 Found\r\n\r\n{}").error() == Errc::invalid_argument);
  for (const char* wrong : {"", "HTTP/1.1 200 OK\r\n", "HTTP/1.1\r\n\r\n", "RTSP/1.0 200\r\n\r\n"})
    CHECK(read(wrong).error() == Errc::malformed);
}

}  // namespace faultline
