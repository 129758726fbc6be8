// Tests registration, heartbeats, fencing and controlled shutdown.
#include "cluster_fixture.h"

namespace faultline::controller::testing {
namespace {

TEST_CASE("controller: a broker is fenced until it has replayed its own registration") {
  Cluster cluster;
  REQUIRE(cluster.submit(cluster.registration(1)).has_value());
  const BrokerEpoch epoch = cluster.epochs[1];
  CHECK(cluster.image().broker(1)->fenced);
  Outcome<HeartbeatResult> response =
      cluster.controller.heartbeat(cluster.now, {1, epoch, epoch, false, false});
  REQUIRE(response.has_value());
  CHECK_FALSE(response->caught_up);
  CHECK(response->fenced);
  response = cluster.controller.heartbeat(cluster.now, {1, epoch, epoch + 1, false, false});
  CHECK(response->caught_up);
  CHECK_FALSE(response->fenced);
}

TEST_CASE(
    "controller: the same incarnation keeps its epoch on re-registration, and a new incarnation "
    "gets a higher epoch") {
  Cluster cluster;
  Registration request = cluster.registration(1);
  const BrokerEpoch epoch = *cluster.submit(request);
  REQUIRE_FALSE(cluster.beat(1)->fenced);
  request.endpoints[0].port = 9999;
  CHECK(*cluster.submit(request) == epoch);
  CHECK_FALSE(cluster.image().broker(1)->fenced);
  CHECK(cluster.image().broker(1)->endpoints[0].port == 9999);
  Registration elsewhere = cluster.registration(1);
  elsewhere.directories = {Uuid::of(2, 77)};
  CHECK(cluster.submit(elsewhere).error().code == ErrorCode::duplicate_broker_registration);
  cluster.fall_silent(1);
  CHECK(*cluster.submit(cluster.registration(1)) > epoch);
  CHECK(cluster.controller.heartbeat(cluster.now, {1, epoch, 100, false, false}).error().code ==
        ErrorCode::stale_broker_epoch);
}

TEST_CASE(
    "controller: a broker that restarts on its own disk need not wait for its old session to "
    "expire") {
  Cluster cluster;
  for (const BrokerId id : {1, 2}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  const BrokerEpoch before = cluster.epochs[1];
  CHECK(*cluster.submit(cluster.registration(1)) > before);
  CHECK(cluster.image().broker(1)->fenced);
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).leader_epoch == 1);
}

TEST_CASE("controller: a process on a copy of a living broker's directory cannot take its id") {
  Cluster cluster;
  cluster.join(1);
  Registration copy = cluster.registration(1);
  copy.endpoints[0].host = "elsewhere";
  CHECK(cluster.submit(copy).error().code == ErrorCode::duplicate_broker_registration);
  cluster.fall_silent(1);
  CHECK(cluster.submit(copy).has_value());
}

TEST_CASE("controller: a broker whose process has ended is fenced at once, but not its successor") {
  Cluster cluster;
  cluster.join(1);
  cluster.controller.departed(1, cluster.epochs[1] - 1);
  CHECK(cluster.controller.image().active(1));
  cluster.controller.departed(1, cluster.epochs[1]);
  CHECK_FALSE(cluster.controller.image().active(1));
}

TEST_CASE("controller: a dead process's late registration does not displace its successor") {
  Cluster cluster;
  cluster.join(1);
  const Registration late = cluster.registration(1);
  const BrokerEpoch epoch = *cluster.submit(cluster.registration(1));
  CHECK(cluster.submit(late).error().code == ErrorCode::duplicate_broker_registration);
  CHECK(cluster.image().broker(1)->broker_epoch == epoch);
  cluster.fall_silent(1);
  CHECK(*cluster.submit(late) > epoch);  // Its clock may have been set back.
}

TEST_CASE("controller: a broker of another cluster, or with another's directory, is refused") {
  Cluster cluster;
  cluster.join(1);
  Registration request = cluster.registration(2);
  request.cluster_id = "another";
  CHECK(cluster.submit(request).error().code == ErrorCode::inconsistent_cluster_id);
  request = cluster.registration(2);
  request.directories = {Uuid::of(2, 1)};
  CHECK(cluster.submit(request).error().code == ErrorCode::invalid_registration);
  request = cluster.registration(2);
  request.broker_id = -1;  // The id -1 means "no broker".
  CHECK(cluster.submit(request).error().code == ErrorCode::invalid_registration);
  request = cluster.registration(2);
  request.directories = {};
  CHECK(cluster.submit(request).error().code == ErrorCode::invalid_registration);
}

TEST_CASE(
    "controller: a broker is fenced when its session expires, and its partitions get new leaders") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  CHECK(cluster.at(orders).leader == 1);
  CHECK(cluster.controller.next_deadline() <= cluster.now + cluster.config.session_timeout);
  cluster.fall_silent(1);
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).leader_epoch == 1);
  CHECK(cluster.at(orders).isr == Ids{2, 3});
  CHECK(cluster.at(orders).elr.empty());  // Two replicas meet the minimum ISR size.
}

TEST_CASE("controller: a new controller gives each broker a whole session") {
  Cluster cluster;
  cluster.join(1);
  cluster.now += cluster.config.session_timeout - 1ms;
  cluster.controller.lead(cluster.now, cluster.replayed);
  cluster.pass(cluster.config.session_timeout - 1ms);
  CHECK_FALSE(cluster.image().broker(1)->fenced);
  cluster.pass(1ms);
  CHECK(cluster.image().broker(1)->fenced);
}

TEST_CASE(
    "controller: after a long pause, pending heartbeats are read before any broker is fenced") {
  Cluster cluster;
  for (const BrokerId id : {1, 2}) cluster.join(id);
  const Duration session = cluster.config.session_timeout;
  const Duration pause = GENERATE_COPY(as<Duration>(), session, 5 * session);
  cluster.now += pause;
  cluster.controller.tick(cluster.now);  // The tick runs before any heartbeat is read.
  cluster.commit();
  CHECK_FALSE(cluster.image().broker(1)->fenced);
  CHECK_FALSE(cluster.image().broker(2)->fenced);
  cluster.pass(session / 2);
  REQUIRE(cluster.beat(1).has_value());
  cluster.pass(session / 2);
  CHECK_FALSE(cluster.image().broker(1)->fenced);
  CHECK(cluster.image().broker(2)->fenced);  // Broker 2 really is gone.
}

TEST_CASE(
    "controller: the previous controller's broker keeps its running session, but gets at least "
    "half a timeout") {
  Cluster cluster;
  for (const BrokerId id : {1, 2}) cluster.join(id);
  const Duration session = cluster.config.session_timeout;
  const Duration silent = GENERATE_COPY(as<Duration>(), session / 4, session);
  cluster.now += silent;
  cluster.controller.lead(cluster.now, cluster.replayed,
                          LastController{.node = 1, .heard = cluster.now - silent});
  cluster.pass(session - std::min(silent, session / 2) - 1ms);
  CHECK_FALSE(cluster.image().broker(1)->fenced);
  cluster.pass(1ms);
  CHECK(cluster.image().broker(1)->fenced);
  CHECK_FALSE(cluster.image().broker(2)->fenced);
}

TEST_CASE("controller: a new incarnation does not inherit its predecessor's leaderships") {
  Cluster cluster;
  cluster.join(1);
  const TopicIdPartition orders = cluster.topic("orders", {1});
  // The session expires without the controller noticing.
  cluster.now += cluster.config.session_timeout;
  REQUIRE(cluster.submit(cluster.registration(1)).has_value());
  CHECK(cluster.at(orders).leader == no_broker);
  CHECK(cluster.at(orders).leader_epoch == 1);
  CHECK(cluster.at(orders).elr == Ids{1});  // The directory is the same, so no data is lost.
  REQUIRE_FALSE(cluster.beat(1)->fenced);
  CHECK(cluster.at(orders).leader == 1);
  CHECK(cluster.at(orders).leader_epoch == 2);
}

TEST_CASE(
    "controller: a controlled shutdown ends when all brokers know that the broker leads nothing") {
  Cluster cluster;
  for (const BrokerId id : {1, 2}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  CHECK_FALSE(cluster.beat(1, true)->may_shut_down);
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).isr == Ids{2});
  CHECK_FALSE(cluster.beat(1, true)->may_shut_down);  // Broker 2 has not confirmed yet.
  REQUIRE(cluster.beat(2).has_value());
  const Outcome<HeartbeatResult> last = cluster.beat(1, true);
  CHECK(last->may_shut_down);
  CHECK(last->fenced);
  CHECK(cluster.image().broker(1)->fenced);
}

TEST_CASE("controller: a new controller allows no shutdown until all brokers know its decisions") {
  Cluster cluster;
  for (const BrokerId id : {1, 2}) cluster.join(id);
  REQUIRE_FALSE(cluster.beat(1, true)->may_shut_down);
  cluster.controller.lead(cluster.now, cluster.replayed);
  // Broker 2 has not yet reported its metadata position to the new controller.
  CHECK_FALSE(cluster.beat(1, true)->may_shut_down);
  REQUIRE(cluster.beat(2).has_value());
  CHECK(cluster.beat(1, true)->may_shut_down);
}

TEST_CASE("controller: a broker whose disk has failed stays fenced, whatever it has replayed") {
  Cluster cluster;
  cluster.join(1);
  const Heartbeat failed{
      .broker_id = 1, .broker_epoch = cluster.epochs[1], .applied = 100, .wants_fence = true};
  for (int i = 0; i < 2; ++i) {
    CHECK(cluster.controller.heartbeat(cluster.now, failed)->fenced);
    cluster.commit();
  }
}

TEST_CASE("controller: only a fenced broker is unregistered") {
  Cluster cluster;
  cluster.join(1);
  CHECK(cluster.controller.unregister_broker(1).error().code == ErrorCode::invalid_request);
  CHECK(cluster.controller.unregister_broker(7).error().code ==
        ErrorCode::broker_id_not_registered);
  cluster.fall_silent(1);
  CHECK(cluster.controller.unregister_broker(1).has_value());
  cluster.commit();
  CHECK(cluster.image().broker(1) == nullptr);
}

TEST_CASE("controller: producer ids are allocated only once, and only to registered brokers") {
  Cluster cluster;
  cluster.join(1);
  const Outcome<ProducerIdBlock> first =
      cluster.controller.allocate_producer_ids(1, cluster.epochs[1]);
  const Outcome<ProducerIdBlock> second =
      cluster.controller.allocate_producer_ids(1, cluster.epochs[1]);
  CHECK(second->first == first->first + first->count);
  CHECK(cluster.controller.allocate_producer_ids(1, cluster.epochs[1] + 1).error().code ==
        ErrorCode::stale_broker_epoch);
}

TEST_CASE("controller: without fast failover a restarted broker waits until it is fenced") {
  ControllerConfig config = test_config();
  config.fast_failover = false;
  Cluster cluster(config);
  cluster.join(1);
  CHECK(cluster.submit(cluster.registration(1)).error().code ==
        ErrorCode::duplicate_broker_registration);
  CHECK_FALSE(cluster.image().broker(1)->fenced);
  cluster.fall_silent(1);
  CHECK(cluster.submit(cluster.registration(1)).has_value());
}

TEST_CASE("controller: an unclean election fails if all replicas are fenced") {
  Cluster cluster;
  cluster.join(1);
  const TopicIdPartition orders = cluster.topic("orders", {1});
  cluster.fall_silent(1);
  CHECK(cluster.controller.elect_leader(orders, Election::unclean).error().code ==
        ErrorCode::eligible_leaders_not_available);
  CHECK(cluster.at(orders).leader == no_broker);
}

}  // namespace
}  // namespace faultline::controller::testing
