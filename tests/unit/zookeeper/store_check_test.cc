// Tests that clients cannot make a server parse its stores as often as they like.
#include "zookeeper/server/store_check.h"

#include "catch2.h"
#include "runtime/sync.h"
#include "sim/world.h"
#include "tls/authority.h"

namespace faultline::zookeeper {

TEST_CASE(
    "store check: a flood of requests rarely reads the settings, and a lost port is reported") {
  sim::World world({});
  int reads = 0;
  const sim::NodeId node = world.add_node("server", {"server"}, [&](Env& env) {
    ServerConfig config;
    config.secure_client_port = 2281;
    config.key_store = "server.pem";
    config.client_auth = "none";
    const auto context = tls::Context::open(env, tls::Role::server, config.tls_settings()).value();
    const ReadConfig read = [&]() -> Result<ServerConfig> {
      ++reads;
      return config;
    };

    StoreCheck check(env.clock, config, read, *context);
    for (int i = 0; i < 1000 && sleep_until(env.clock.now() + 100us); ++i) check.run();

    CHECK_FALSE(StoreCheck(env.clock, config, {}, *context).run());
    const ReadConfig plain = [] { return ServerConfig(); };
    CHECK(StoreCheck(env.clock, config, plain, *context).run().value().what ==
          "server 1 would start without secureClientPort");
  });

  const WallTime start = world.options().wall_start;
  const tls::Identity identity =
      *tls::make_authority(world.env(node).secrets, {"server", {"server"}, start - 1h, start + 1h});
  world.secret_files(node)["server.pem"] = identity.key + identity.certificate;
  world.run_for(1s);
  CHECK(reads == 5);
}

}  // namespace faultline::zookeeper
