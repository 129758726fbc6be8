// Tests that an active controller hands its role to another controller before it stops.
#include "cluster_world.h"

namespace faultline {
namespace {

constexpr std::int32_t controllers = 3;

struct Stopped {
  Duration took{};
  Duration without_controller{};
};

/// Stops node `id`. Returns how long the stop took, and how long the cluster had no active
/// controller. The latter is measured until one second after the stop.
Stopped watch_stop(ClusterWorld& cluster, std::int32_t id) {
  constexpr Duration step = 1ms;
  Stopped stopped;
  cluster.begin_stop(id);
  for (Duration after_end{}; after_end < 1s;) {
    cluster.world.run_for(step);
    (cluster.has_stopped(id) ? after_end : stopped.took) += step;
    if (!cluster.active_controller()) stopped.without_controller += step;
    REQUIRE(stopped.took < 60s);
  }
  return stopped;
}

}  // namespace

TEST_CASE(
    "stop: the active controller has a successor at once, whether it is a broker as well or not") {
  const bool apart = GENERATE(false, true);
  CAPTURE(apart);
  ClusterWorld cluster(controllers, [&](BrokerConfig& config) {
    if (apart) config.process_roles = "controller";
  });
  // An election begins after 700 ms at the earliest.
  for (int round = 0; round < controllers; ++round) {
    cluster.run_until([&] { return cluster.active_controller().has_value(); }, 10s);
    const std::int32_t old = *cluster.active_controller();
    const Stopped stopped = watch_stop(cluster, old);
    CHECK(stopped.without_controller < 50ms);
    REQUIRE(cluster.active_controller().has_value());
    CHECK(cluster.active_controller() != old);
    cluster.start(old);
  }
}

TEST_CASE("stop: the active controller does not wait long if no successor is available") {
  ClusterWorld cluster(controllers,
                       [](BrokerConfig& config) { config.process_roles = "controller"; });
  cluster.run_until([&] { return cluster.active_controller().has_value(); }, 10s);
  const std::int32_t last = *cluster.active_controller();
  for (std::int32_t id = 1; id <= controllers; ++id) {
    if (id != last) cluster.crash(id);
  }
  REQUIRE(watch_stop(cluster, last).took < 1100ms);
}

}  // namespace faultline
