// Tests what a client asks about its cluster, and which brokers it asks.
#include "broker/client/cluster.h"

#include "catch2.h"
#include "simulated.h"

using namespace faultline;
using namespace faultline::client;

TEST_CASE("cluster: the client eventually stops asking an isolated broker") {
  Simulated simulated(3);
  simulated.cluster.add_topic("orders", 1, 3);
  simulated.run([&](Env& env) {
    Cluster cluster(env, simulated.cluster_config(), "client");
    CHECK(need(cluster.leader(orders, no_deadline)).broker == 3);
    for (const std::int32_t cut_off : {1, 2})
      simulated.cluster.old_news[cut_off] = simulated.cluster.topics;
    FakePartition& partition = simulated.cluster.at(orders);
    partition.leader = 2;
    ++partition.epoch;
    for (int refusals = 0; cluster.known_leader(orders).value_or(Leader()).broker != 2;
         ++refusals) {
      REQUIRE(refusals < 4);
      cluster.mark_stale("orders");
      need(cluster.leader(orders, no_deadline));
    }
  });
}

TEST_CASE("cluster: unresponsive hosts delay metadata only briefly") {
  Simulated simulated;
  const sim::NodeId dead = simulated.world.add_node("dead", {"dead"}, [](Env&) {});
  simulated.cluster.add_topic("orders", 1);
  simulated.run([&](Env& env) {
    const ClusterConfig config = simulated.cluster_config();
    for (const std::int32_t id : {2, 3})
      simulated.cluster.brokers[id] = {"dead", static_cast<std::uint16_t>(9090 + id)};
    simulated.world.partition({simulated.client_node}, {dead});
    Cluster cluster(env, config, "client");
    for (int i = 0; i < 4; ++i) {
      const Time start = env.clock.now();
      need(cluster.leader(orders, no_deadline));
      CHECK(env.clock.now() - start < 2s);
      cluster.mark_stale("orders");
    }
  });
}

TEST_CASE("cluster: metadata requests omit unused topics, to avoid recreating them") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  simulated.cluster.add_topic("events", 1);
  simulated.run([&](Env& env) {
    const ClusterConfig config = simulated.cluster_config();
    Cluster cluster(env, config, "client");
    need(cluster.leader({"events", 0}, no_deadline));
    need(cluster.leader(orders, no_deadline));
    CHECK(simulated.cluster.last_described == std::set<std::string>{"events", "orders"});
    REQUIRE(sleep_until(after(env.clock.now(), config.metadata_age_max + 1s)).has_value());
    need(cluster.leader(orders, no_deadline));
    CHECK(simulated.cluster.last_described == std::set<std::string>{"orders"});
  });
}
