// What `faultline health` says after the stores of a running cluster have changed.
#include "broker/client/security.h"
#include "broker/health/tls_stores.h"
#include "catch2.h"
#include "cluster_world.h"
#include "tls/authority.h"

namespace faultline {
namespace {

/// Three brokers whose stores are files.
class TlsCluster {
 public:
  using Ids = std::set<std::string_view>;

  explicit TlsCluster(const std::string& client_auth)
      : cluster_(
            brokers,
            [&](BrokerConfig& config) {
              config.listener_security_protocol_map = "PLAINTEXT:SSL,CONTROLLER:SSL";
              config.security = {{"ssl.keystore.location", "keys"},
                                 {"ssl.truststore.location", "trust"},
                                 {"ssl.client.auth", client_auth}};
            },
            {}, 0,
            [&](std::int32_t id) {
              return ClusterWorld::Files{{"keys", store(id, old_ca)},
                                         {"trust", old_ca.certificate}};
            }) {}

  std::string store(std::int32_t id, const tls::Identity& by,
                    const std::string& usage = "serverAuth,clientAuth",
                    const std::string& name = "") {
    const std::string host = ClusterWorld::address(id).host;
    const tls::Identity made = *tls::issue_certificate(
        secrets_, by, {name.empty() ? host : name, {host}, start_ - 1h, start_ + 24h, usage});
    return made.key + made.certificate;
  }
  ClusterWorld::Files& files(std::int32_t id) {
    return cluster_.world.secret_files(cluster_.node(id));
  }

  /// Gives the node a settings file that differs from its running settings.
  void edit_file(std::int32_t id, const std::function<void(BrokerConfig&)>& edit) {
    BrokerConfig next = cluster_.broker(id).config();
    edit(next);
    cluster_.broker(id).tls_check().read_config_with([next] { return next; });
  }

  /// Returns the ids of the problems and the risks, and keeps both.
  Ids health() {
    const std::string keys = store(9, old_ca);
    cluster_.as_client([&](Env& env) {
      client::ClusterConfig config{.bootstrap = {ClusterWorld::address(1)}, .connection = {}};
      config.connection.security = std::make_shared<client::ClientSecurity>(
          *client::security_of({{"security.protocol", "SSL"},
                                {"ssl.ca.pem", old_ca.certificate + new_ca.certificate},
                                {"ssl.key.pem", keys},
                                {"ssl.certificate.pem", keys}}));
      client::Admin admin(env, config);
      const health::Observation seen =
          *health::observe(admin, [&] { return after(env.clock.now(), 5s); });
      CHECK(seen.not_checked.empty());
      problems = health::diagnose(seen);
      advice = health::advise(seen);
    });
    Ids ids;
    for (const health::Problem& problem : problems) ids.insert(problem.id);
    for (const health::Advice& risk : advice) ids.insert(risk.id);
    return ids;
  }

 private:
  sim::World issuer_{{}};
  Secrets& secrets_ = issuer_.env(issuer_.add_node("authority", {}, [](Env&) {})).secrets;
  const WallTime start_ = issuer_.options().wall_start;

 public:
  const tls::Identity old_ca =
      *tls::make_authority(secrets_, {"old", {}, start_ - 1h, start_ + 24h});
  const tls::Identity new_ca =
      *tls::make_authority(secrets_, {"new", {}, start_ - 1h, start_ + 24h});
  std::vector<health::Problem> problems;
  std::vector<health::Advice> advice;

 private:
  ClusterWorld cluster_;
};

TEST_CASE("tls: health fails while a refused store is on disk, and names the node and the file") {
  TlsCluster cluster("required");
  cluster.files(2)["keys"] = cluster.store(2, cluster.old_ca, "serverAuth");
  REQUIRE(cluster.health() == TlsCluster::Ids{"unusable_store"});
  CHECK(cluster.problems.front().severity == health::Severity::warning);
  CHECK(cluster.problems.front().fix.starts_with("repair keys and trust on node 2"));

  cluster.files(2)["keys"] = cluster.store(2, cluster.old_ca, "serverAuth,clientAuth", "renamed");
  REQUIRE(cluster.health() == TlsCluster::Ids{"different_store"});
  CHECK(cluster.problems.empty());

  cluster.files(2)["keys"] = cluster.store(2, cluster.old_ca);
  CHECK(cluster.health().empty());
}

TEST_CASE("tls: health fails for an outdated file without TLS between the nodes") {
  TlsCluster cluster("none");
  cluster.edit_file(2, [](BrokerConfig& config) {
    config.listener_security_protocol_map = "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT";
  });
  CHECK(cluster.health() == TlsCluster::Ids{"unusable_store"});

  cluster.edit_file(2, [](BrokerConfig&) {});
  CHECK(cluster.health().empty());
}

TEST_CASE("tls: health finds a certificate that only its own node trusts") {
  TlsCluster cluster("none");
  cluster.files(3)["trust"] += cluster.new_ca.certificate;
  cluster.files(3)["keys"] = cluster.store(3, cluster.new_ca, "serverAuth", "renamed");
  CHECK(cluster.health() == TlsCluster::Ids{"different_store", "unusable_store"});

  cluster.files(3)["keys"] = cluster.store(3, cluster.new_ca);
  CHECK(cluster.health() == TlsCluster::Ids{"refused_certificate"});
}

TEST_CASE("tls: health succeeds at each step of a change of authority") {
  TlsCluster cluster("none");
  for (std::int32_t id = 1; id <= brokers; ++id)
    cluster.files(id)["trust"] += cluster.new_ca.certificate;
  CHECK(cluster.health().empty());
  for (std::int32_t id = 1; id <= brokers; ++id) {
    cluster.files(id)["keys"] = cluster.store(id, cluster.new_ca);
    CHECK(cluster.health().empty());
  }
  for (std::int32_t id = 1; id <= brokers; ++id)
    cluster.files(id)["trust"] = cluster.new_ca.certificate;
  CHECK(cluster.health().empty());
}

}  // namespace
}  // namespace faultline
