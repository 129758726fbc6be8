
#include "broker/client/admin/admin.h"
#include "broker/client/security.h"
#include "catch2.h"
#include "cluster_world.h"
#include "tls/authority.h"

namespace faultline {
namespace {

struct TlsAuthority {
  tls::Identity issue(const std::string& name) {
    return *tls::issue_certificate(secrets, identity, {name, {name}, start - 1h, start + 24h});
  }

  sim::World world{{}};
  Secrets& secrets = world.env(world.add_node("authority", {}, [](Env&) {})).secrets;
  WallTime start = world.options().wall_start;
  tls::Identity identity =
      *tls::make_authority(secrets, {"authority", {}, start - 1h, start + 24h});
};

/// Returns: the hash of the run.
std::uint64_t fail_over_with_tls() {
  TlsAuthority authority;
  ClusterWorld cluster(3, [&](BrokerConfig& config) {
    const tls::Identity own = authority.issue("broker-" + std::to_string(config.node_id));
    config.listener_security_protocol_map = "PLAINTEXT:SSL,CONTROLLER:SSL";
    config.security = {{"ssl.keystore.key", own.key},
                       {"ssl.keystore.certificate.chain", own.certificate},
                       {"ssl.truststore.certificates", authority.identity.certificate},
                       {"ssl.client.auth", "required"}};
  });
  std::string wire;
  cluster.world.tap().on_write = [&](const sim::Flow&, Bytes bytes) { wire += as_text(bytes); };
  const std::int32_t leader = *cluster.active_controller();
  cluster.crash(leader);
  cluster.world.run_for(5s);
  cluster.start(leader);

  const tls::Identity alice = authority.issue("alice");
  cluster.as_client([&](Env& env) {
    client::ClusterConfig config{.bootstrap = {ClusterWorld::address(leader)}, .connection = {}};
    config.connection.security = std::make_shared<client::ClientSecurity>(
        *client::security_of({{"security.protocol", "SSL"},
                              {"ssl.ca.pem", authority.identity.certificate},
                              {"ssl.key.pem", alice.key},
                              {"ssl.certificate.pem", alice.certificate}}));
    client::Admin admin(env, config);
    CHECK(admin.describe_quorum(after(env.clock.now(), 10s))->voters.size() == 3);
  });
  cluster.world.tap().on_write = {};
  CHECK(wire.size() > 10'000);
  // Every quorum message contains the cluster id, so the id would reveal any plain text.
  CHECK(wire.find("cluster-under-test") == std::string::npos);
  return cluster.world.hash();
}

TEST_CASE("tls: a cluster fails over deterministically, and sends no plain text") {
  CHECK(fail_over_with_tls() == fail_over_with_tls());
}

}  // namespace
}  // namespace faultline
