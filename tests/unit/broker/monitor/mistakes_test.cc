// Tests what a simulated cluster and `faultline health` make of an operator's mistakes: advertised
// addresses, names that no longer resolve, and settings that disagree about the voters.
#include <array>
#include <string>

#include "broker/health/advice.h"
#include "broker/health/diagnosis.h"
#include "broker/monitor/next_start.h"
#include "catch2.h"
#include "cluster_world.h"

using namespace faultline;

namespace {

constexpr std::uint16_t metrics_port = 9404;

/// Three monitored brokers with a second listener, OUTSIDE.
struct MonitoredCluster : ClusterWorld {
  explicit MonitoredCluster(const std::function<void(BrokerConfig&)>& edit = {})
      : ClusterWorld(brokers, [&](BrokerConfig& config) {
          config.listeners = "PLAINTEXT://:9092,OUTSIDE://:9094";
          config.host_name = address(config.node_id).host;
          config.metrics_listener = ":" + std::to_string(metrics_port);
          if (edit) edit(config);
        }) {
    world.run_for(1s);
  }

  /// Restarts the broker with other settings, and gives it time to register.
  void restart(std::int32_t id, const std::function<void(BrokerConfig&)>& edit) {
    REQUIRE(stop(id).has_value());
    edit(config(id));
    world.restart(node(id), Duration{});
    world.run_for(5s);
  }
  void advertise(std::int32_t id, const std::string& listeners) {
    restart(id, [&](BrokerConfig& config) { config.advertised_listeners = listeners; });
  }

  /// Returns the ids that `faultline health` reports, such as "fenced_broker; advice few_voters; ".
  std::string report() {
    std::string text;
    as_client([&](Env& env) {
      client::ClusterConfig config;
      config.bootstrap = {address(1), address(2)};
      client::Admin admin(env, config);
      const auto seen = health::observe(admin, [&] { return after(env.clock.now(), 5s); });
      REQUIRE(seen.has_value());
      for (const health::Problem& problem : health::diagnose(*seen))
        text += std::string(problem.id) + "; ";
      for (const health::Advice& advice : health::advise(*seen))
        text += "advice " + std::string(advice.id) + "; ";
    });
    return text;
  }

  bool ready_says(std::int32_t id, std::string_view words) {
    std::string response;
    as_client([&](Env& env) {
      const auto stream =
          env.network.connect({address(id).host, metrics_port}, no_deadline).value();
      const std::string_view request = "GET /ready HTTP/1.0\r\n\r\n";
      REQUIRE(write_all(*stream, as_bytes(request), no_deadline).has_value());
      std::array<std::uint8_t, 1024> buffer{};
      for (;;) {
        const Result<std::size_t> got = stream->read_some(buffer, after(env.clock.now(), 1s));
        if (!got || *got == 0) break;
        response += as_text(Bytes(buffer).first(*got));
      }
    });
    return response.find(words) != std::string::npos;
  }
};

/// Returns the kinds that compare_with_voters() finds for node 1.
std::string findings_with(const std::string& servers, std::initializer_list<int> voter_ids,
                          const std::string& roles = "broker,controller") {
  BrokerConfig settings;
  settings.node_id = 1;
  settings.process_roles = roles;
  settings.controller_quorum_bootstrap_servers = servers;
  std::vector<raft::Voter> voters;
  for (const int id : voter_ids)
    voters.push_back({{raft::NodeId(id), {1, 1}}, "n" + std::to_string(id) + ":1"});

  std::string kinds;
  for (const raft::NodeProblem& found : compare_with_voters(settings, raft::VoterSet(voters)))
    kinds += to_string(found.kind);
  return kinds;
}

}  // namespace

TEST_CASE("mistakes: a broker at whose address another one responds stays fenced") {
  MonitoredCluster cluster;
  cluster.world.set_dns_record("alias", "broker-1");
  CHECK(cluster.report().empty());

  cluster.advertise(3, GENERATE("PLAINTEXT://broker-1:9092", "PLAINTEXT://alias:9092",
                                "OUTSIDE://broker-2:9094", "OUTSIDE://broker-2:9093"));
  CHECK(cluster.report() == "wrong_advertised_address; fenced_broker; ");
  CHECK(cluster.ready_says(3, "correct advertised.listeners"));
  CHECK(!cluster.broker(1).image().active(3));

  cluster.advertise(3, "");
  CHECK(cluster.report().empty());
}

TEST_CASE("mistakes: the address of a broker that is down fences its copier when it is back") {
  MonitoredCluster cluster;
  REQUIRE(cluster.stop(1).has_value());
  cluster.advertise(3, "OUTSIDE://broker-1:9094");
  cluster.start(1);
  cluster.world.run_for(5s);
  CHECK(cluster.report() == "wrong_advertised_address; fenced_broker; ");
  CHECK(cluster.broker(1).image().active(1));
}

TEST_CASE("mistakes: a broker is unfenced when its name in DNS has been corrected") {
  MonitoredCluster cluster;
  cluster.world.set_dns_record("outside-3", "broker-1");
  cluster.advertise(3, "OUTSIDE://outside-3:9094");
  CHECK(cluster.ready_says(3, "with the node id 1"));
  cluster.world.set_dns_record("outside-3", "broker-3");
  cluster.world.run_for(5s);
  CHECK(cluster.report().empty());
}

TEST_CASE("mistakes: an address that no broker can reach is reported only if two advertise it") {
  MonitoredCluster cluster([](BrokerConfig& config) {
    config.advertised_listeners = "OUTSIDE://far-" + std::to_string(config.node_id) + ":1";
  });
  CHECK(cluster.report().empty());
  cluster.advertise(3, "OUTSIDE://far-1:1");
  CHECK(cluster.report() == "wrong_advertised_address; wrong_advertised_address; ");
  CHECK(cluster.ready_count() == 3);
}

TEST_CASE("mistakes: health asks who responds, if a name is changed after its broker's check") {
  MonitoredCluster cluster;
  cluster.world.set_dns_record("third", "broker-3");
  cluster.advertise(3, "PLAINTEXT://third:9092");
  CHECK(cluster.report().empty());
  cluster.world.set_dns_record("third", "broker-1");
  CHECK(cluster.report() == "wrong_advertised_address; ");
}

TEST_CASE("mistakes: health fails while a node cannot resolve a name in the quorum's log") {
  MonitoredCluster cluster;
  cluster.world.set_dns_record("broker-2", "broker-2");
  cluster.world.set_dns(cluster.node(3), {.latency = 4s});
  cluster.world.run_for(10s);
  CHECK(cluster.report().empty());

  cluster.world.set_dns(cluster.node(3), {.is_silent = true});
  cluster.world.run_for(10s);
  CHECK(cluster.report() == "unresolved_name; ");
  cluster.world.set_dns(cluster.node(3), {});
  cluster.world.run_for(3s);
  CHECK(cluster.report().empty());
}

TEST_CASE("mistakes: health fails while a broker cannot resolve the name of another broker") {
  MonitoredCluster cluster;
  cluster.world.set_dns(cluster.node(2), {.is_stale = true});
  cluster.world.set_dns_record("third", "broker-3");
  cluster.advertise(3, "PLAINTEXT://third:9092");
  CHECK(cluster.report() == "unresolved_name; ");
  cluster.world.set_dns(cluster.node(2), {});
  cluster.world.run_for(3s);
  CHECK(cluster.report().empty());
}

TEST_CASE("mistakes: settings that list other voters are only advice") {
  MonitoredCluster cluster;
  cluster.restart(3, [](BrokerConfig& config) {
    config.controller_quorum_bootstrap_servers += ",4@broker-4:9093";
  });
  CHECK(cluster.report() == "advice different_voters; ");
}

TEST_CASE("mistakes: settings are compared with the voters in the log") {
  CHECK(findings_with("1@n1:1,2@n2:1,3@n3:1", {1, 2, 3}).empty());
  CHECK(findings_with("1@n1:1,2@n2:1,3@n3:1", {}).empty());
  CHECK(findings_with("", {1}).empty());
  CHECK(findings_with("1@n1:1,2@n2:1", {1, 2, 3}) == "different_voters");
  CHECK(findings_with("1@n1:1,2@n3:1,3@n2:1", {1, 2, 3}) == "different_voters");
  CHECK(findings_with("1@n1:1,2@n2:1,3@n3:1", {1}) == "sole_voter");
  CHECK(findings_with("2@n2:1,3@n3:1", {2}, "broker") == "different_voters");
  CHECK(findings_with("", {1, 2, 3}) == "no_quorum_in_settings");
}

TEST_CASE("mistakes: settings with which the node would not start are found") {
  BrokerConfig running;
  running.cluster_id = "ours";
  const auto refusal_with = [&](std::string_view key, std::string_view value) {
    BrokerConfig next = running;
    REQUIRE(set_broker_config(next, key, value).has_value());
    return refusal_of_start(next, running);
  };

  CHECK(refusal_with("num.partitions", "3").empty());
  CHECK(refusal_with("cluster.id", "").empty());
  CHECK(refusal_with("node.id", "2").starts_with("node.id"));
  CHECK(refusal_with("cluster.id", "theirs").starts_with("cluster.id"));
  CHECK(refusal_with("broker.session.timeout.ms", "100").starts_with("broker.session"));
}

TEST_CASE("ready: a broker that learns of a controller that it cannot reach is not ready") {
  MonitoredCluster cluster;
  const std::int32_t leader = cluster.active_controller().value();
  const std::int32_t cut_off = leader % brokers + 1;
  cluster.world.partition({cluster.node(leader)}, {cluster.node(cut_off)});
  cluster.world.run_for(15s);
  CHECK(cluster.ready_says(cut_off, "the broker is fenced"));

  cluster.world.heal_all();
  cluster.world.run_for(10s);
  CHECK(cluster.ready_says(cut_off, " 200 "));
}

TEST_CASE("ready: a broker stays ready while the quorum is lost") {
  MonitoredCluster cluster;
  cluster.crash(1);
  cluster.crash(2);
  cluster.world.run_for(15s);
  CHECK(cluster.ready_says(3, " 200 "));
}
