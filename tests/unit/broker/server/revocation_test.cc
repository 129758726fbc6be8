// A removed authority or a replaced password admits no client once the change has been confirmed,
// whatever happens to the broker that the client tries.
#include "broker/catalog/bugs.h"
#include "broker/client/admin/admin_users.h"
#include "broker/client/connection.h"
#include "broker/client/security.h"
#include "catch2.h"
#include "cluster_world.h"
#include "tier.h"
#include "tls/authority.h"

namespace faultline {
namespace {

/// What a client presents.
struct RevocableLogin {
  tls::Identity identity;
  std::string password;
  std::string user = "alice";
};

/// Three nodes whose listeners need a certificate and a password.
class RevokingCluster {
  sim::World issuer_{{}};
  Secrets& secrets_ = issuer_.env(issuer_.add_node("authority", {}, [](Env&) {})).secrets;
  const WallTime start_ = issuer_.options().wall_start;
  const tls::Identity kept_ = *tls::make_authority(secrets_, {"kept", {}, start_, start_ + 24h});
  const tls::Identity removed_ =
      *tls::make_authority(secrets_, {"removed", {}, start_, start_ + 24h});

 public:
  explicit RevokingCluster(std::uint64_t seed)
      : nodes(
            brokers,
            [&](BrokerConfig& config) {
              config.controller_quorum_fetch_max_bytes = 256;  // Catching up takes many steps.
              config.metadata_log_max_record_bytes_between_snapshots = 1024;
              config.listener_security_protocol_map = "PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL";
              config.first_passwords = {{"admin", Secret("secret")}, {"alice", Secret("old")}};
              config.security = {{"ssl.keystore.location", "keys"},
                                 {"ssl.truststore.location", "both"},
                                 {"sasl.enabled.mechanisms", "SCRAM-SHA-256"},
                                 {"listener.name.plaintext.ssl.client.auth", "required"},
                                 {"listener.name.controller.ssl.client.auth", "required"}};
            },
            {.seed = seed}, 0,
            [&](std::int32_t id) {
              const tls::Identity own = issue(ClusterWorld::address(id).host, kept_);
              return ClusterWorld::Files{{"keys", own.key + own.certificate},
                                         {"both", kept_.certificate + removed_.certificate},
                                         {"kept", kept_.certificate}};
            }) {}

  client::ConnectionConfig config_of(const RevocableLogin& login) const {
    client::ConnectionConfig config;
    config.security = std::make_shared<client::ClientSecurity>(
        *client::security_of({{"security.protocol", "SASL_SSL"},
                              {"sasl.mechanism", "SCRAM-SHA-256"},
                              {"sasl.username", login.user},
                              {"sasl.password", login.password},
                              {"ssl.ca.pem", kept_.certificate},
                              {"ssl.key.pem", login.identity.key},
                              {"ssl.certificate.pem", login.identity.certificate}}));
    return config;
  }

  /// Returns whether a new connection gets in.
  bool admits(Env& env, const Endpoint& port, const RevocableLogin& login) const {
    TaskGroup fibers(env.tasks);
    return client::Connection::open(env, fibers, port, config_of(login),
                                    after(env.clock.now(), 10s))
        .has_value();
  }

  /// Tries again and again for `time`, and returns whether any attempt has got in.
  bool ever_admits(Env& env, const Endpoint& port, const RevocableLogin& login,
                   Duration time) const {
    Duration pause = 1ms;
    for (const Time end = after(env.clock.now(), time); env.clock.now() < end; pause *= 2) {
      if (admits(env, port, login)) return true;
      REQUIRE(sleep_until(after(env.clock.now(), std::min<Duration>(pause, 250ms))));
    }
    return false;
  }

  /// Sets a key of one broker.
  void set(Env& env, std::int32_t target, const std::string& key, const std::string& value) const {
    protocol::IncrementalAlterConfigsRequest request;
    request.resources.push_back({static_cast<std::int8_t>(metadata::ConfigScope::broker),
                                 std::to_string(target),
                                 {{key, 0, value}}});
    TaskGroup fibers(env.tasks);
    const auto connection = client::Connection::open(env, fibers, ClusterWorld::address(target),
                                                     config_of(admin), no_deadline);
    REQUIRE(connection.has_value());
    const auto response = (*connection)->call(request, {});
    REQUIRE(response.has_value());
    REQUIRE(response->responses.at(0).error_code == ErrorCode::none);
  }

  void replace_password(Env& env, std::int32_t via) const {
    client::Admin cluster(
        env, {.bootstrap = {ClusterWorld::address(via)}, .connection = config_of(admin)});
    REQUIRE(client::UserAdmin(cluster, env.secrets)
                .set_password({"alice"}, "new", after(env.clock.now(), 60s))
                .has_value());
  }

  tls::Identity issue(const std::string& name, const tls::Identity& by) {
    return *tls::issue_certificate(secrets_, by, {name, {name}, start_, start_ + 24h});
  }

  const RevocableLogin admin{issue("admin", kept_), "secret", "admin"};
  const RevocableLogin old_password{issue("alice", kept_), "old"};
  const RevocableLogin removed_authority{issue("admin", removed_), "secret", "admin"};
  ClusterWorld nodes;
};

constexpr const char* client_trust_key = "listener.name.plaintext.ssl.truststore.location";

/// Revokes a password or an authority while one broker meets a fault. Returns whether that broker
/// has admitted the revoked client afterwards.
bool admits_revoked_client(std::uint64_t seed) {
  enum Fault : std::uint8_t { slow_links, restart_after, down_during, paused_during, faults };
  const bool revokes_password = seed / faults % 2 == 0;
  // A broker has to run while its trust store is changed, because it checks the file.
  const auto fault = static_cast<Fault>(seed % (revokes_password ? faults : down_during));
  const auto target = static_cast<std::int32_t>(seed % brokers + 1);
  const std::int32_t other = target % brokers + 1;
  CAPTURE(seed);

  RevokingCluster cluster(seed);
  sim::World& world = cluster.nodes.world;
  const sim::NodeId node = cluster.nodes.node(target);
  const Endpoint port = ClusterWorld::address(target);
  const RevocableLogin& revoked =
      revokes_password ? cluster.old_password : cluster.removed_authority;
  cluster.nodes.as_client([&](Env& env) {
    REQUIRE(cluster.admits(env, port, revoked));
    // After this large record each node takes a snapshot, in which the client is still admitted.
    cluster.set(env, other, "listener.name.controller.ssl.truststore.password",
                std::string(2000, 'x'));
  });
  world.run_for(1s);

  if (fault == down_during) cluster.nodes.crash(target);
  if (fault == paused_during) world.pause(node);
  // The paused broker then finds its connection to the controller broken.
  for (std::int32_t id = 1; id <= brokers; ++id) {
    if (fault != paused_during || seed > 12 || id == target) continue;
    world.kill(cluster.nodes.node(id));
    world.restart(cluster.nodes.node(id), 0s);
  }
  world.run_for(8s);
  // The target hears of the change later than the client does.
  for (std::int32_t id = 1; id <= brokers; ++id) {
    if (id != target) world.link(cluster.nodes.node(id), node).latency = {100ms, 100us, 110ms};
  }

  bool is_admitted = false;
  const sim::NodeId client = world.add_node("revoker", {}, [&](Env& env) {
    if (revokes_password) cluster.replace_password(env, other);
    if (!revokes_password) cluster.set(env, target, client_trust_key, "kept");
    world.schedule(world.now(), [&] {
      if (fault == restart_after) world.kill(node);
      if (fault == paused_during) world.resume(node);
      world.restart(node, 0s);
    });
    REQUIRE(sleep_until(after(env.clock.now(), 1us)));
    is_admitted = cluster.ever_admits(env, port, revoked, 6s);
    CHECK(cluster.ever_admits(env, port, cluster.admin, 30s));
  });
  cluster.nodes.run_until([&] { return !world.is_running(client); }, 5min);
  return is_admitted;
}

TEST_CASE("revocation: no broker admits a revoked client after a delay, a pause or a restart",
          "[ci]") {
  for (std::uint64_t seed = 1; seed <= for_this_tier(120U); ++seed) {
    CAPTURE(seed);
    CHECK_FALSE(admits_revoked_client(seed));
  }
}

TEST_CASE("revocation: with kafka-13649, a restarted broker admits a revoked client", "[ci]") {
  const ArmedBugs armed({&bugs::kafka_13649});
  CHECK(admits_revoked_client(2));  // A password.
  CHECK(admits_revoked_client(5));  // An authority.
}

TEST_CASE("revocation: a dedicated controller that was down admits no revoked client", "[ci]") {
  RevokingCluster cluster(1);
  const Endpoint port = ClusterWorld::controller_address(3);
  cluster.nodes.as_client([&](Env& env) {
    REQUIRE(cluster.admits(env, port, cluster.removed_authority));
    REQUIRE(cluster.admits(env, port, cluster.old_password));
    cluster.set(env, 3, "listener.name.controller.ssl.truststore.location", "kept");
  });
  cluster.nodes.crash(3);
  cluster.nodes.world.run_for(5s);
  cluster.nodes.as_client([&](Env& env) {
    for (int i = 1; i <= 20; ++i)
      cluster.set(env, 1, "log.retention.ms", std::to_string(1'000'000 + i));
    cluster.replace_password(env, 1);
  });

  // Only a node that has been a broker can have settings of its own in the metadata.
  cluster.nodes.config(3).process_roles = "controller";
  cluster.nodes.world.restart(cluster.nodes.node(3), 0s);
  cluster.nodes.as_client([&](Env& env) {
    CHECK_FALSE(cluster.ever_admits(env, port, cluster.old_password, 2s));
    CHECK_FALSE(cluster.admits(env, port, cluster.removed_authority));
    CHECK(cluster.admits(env, port, cluster.admin));
  });

  // It serves its first client after a start also if the quorum has lost its leader by then.
  cluster.nodes.world.kill(cluster.nodes.node(3));
  cluster.nodes.world.restart(cluster.nodes.node(3), 0s);
  cluster.nodes.world.run_for(5s);
  for (const std::int32_t id : {1, 2}) cluster.nodes.crash(id);
  cluster.nodes.world.run_for(10s);
  cluster.nodes.as_client([&](Env& env) { CHECK(cluster.admits(env, port, cluster.admin)); });
}

TEST_CASE(
    "revocation: a broker without the trust store of the metadata is fenced until it has it") {
  RevokingCluster cluster(1);
  const Endpoint port = ClusterWorld::address(2);
  cluster.nodes.as_client([&](Env& env) { cluster.set(env, 2, client_trust_key, "kept"); });
  REQUIRE(cluster.nodes.stop(2).has_value());
  ClusterWorld::Files& files = cluster.nodes.world.secret_files(cluster.nodes.node(2));
  auto store = files.extract("kept");

  cluster.nodes.world.restart(cluster.nodes.node(2), 0s);
  cluster.nodes.as_client([&](Env& env) {
    CHECK_FALSE(cluster.ever_admits(env, port, cluster.removed_authority, 8s));
  });
  CHECK(cluster.nodes.ready_count() == 2);

  files.insert(std::move(store));
  cluster.nodes.run_until([&] { return cluster.nodes.ready_count() == brokers; }, 10s);
  cluster.nodes.as_client([&](Env& env) {
    CHECK(cluster.admits(env, port, cluster.admin));
    CHECK_FALSE(cluster.admits(env, port, cluster.removed_authority));
  });
}

TEST_CASE("revocation: a broker serves logins while the quorum has no leader") {
  RevokingCluster cluster(1);
  for (const std::int32_t id : {1, 2}) cluster.nodes.crash(id);
  cluster.nodes.world.run_for(10s);
  cluster.nodes.as_client(
      [&](Env& env) { CHECK(cluster.admits(env, ClusterWorld::address(3), cluster.admin)); });
}

}  // namespace
}  // namespace faultline
