// Tests logins in the simulator: their share of the thread, and their renewal under load.
// tests/interop/test_sasl.py covers the mechanisms and the states.
#include "broker/client/connection.h"
#include "broker/client/security.h"
#include "broker/protocol/messages/metadata.h"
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

}  // namespace faultline
