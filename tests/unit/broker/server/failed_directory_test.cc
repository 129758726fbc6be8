// Tests what the controller concludes about a broker that has shut down with a failed data
// directory.
#include "cluster_world.h"
#include "replicated_topic.h"
#include "requests.h"

namespace faultline {
namespace {

/// Restarts a broker with a second data directory, which gets all new logs. The directory is the
/// disk of an idle node, so that it can fail on its own. Returns that node.
sim::NodeId add_second_disk(ClusterWorld& cluster, std::int32_t id) {
  REQUIRE(cluster.stop(id).has_value());
  const sim::NodeId owner = cluster.world.add_node("second-disk", {}, [&cluster, id](Env& env) {
    cluster.further_disks(id).push_back({"second", &env.disk});
    static_cast<void>(sleep_until(no_deadline));
  });
  cluster.run_until([&] { return !cluster.further_disks(id).empty(); }, 1s);
  cluster.config(id).log_dirs = "first,second";
  cluster.config(id).cordoned_log_dirs = "first";
  cluster.start(id);
  return owner;
}

/// Creates the topic "t" on brokers 2 and 3, which acknowledge its records before they sync them.
ErrorCode create_unsynced_pair(RawClient& client) {
  protocol::CreateTopicsRequest request;
  request.timeout_ms = 30'000;
  auto& topic = request.topics.emplace_back();
  topic.name = "t";
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  topic.assignments.push_back({0, {2, 3}});
  topic.configs = {{"min.insync.replicas", "2"}, {"flush.messages", "1000000"}};
  return client.call(request, 7).topics.at(0).error_code;
}

}  // namespace

// KAFKA-15375. A failed directory cannot be synced, so its logs may lack acknowledged records. Two
// facts tell the controller so: the broker has noted no clean shutdown, and the log's checkpoint
// still has `page-cache 1`.
TEST_CASE(
    "failed directory: a replica stays eligible to lead after a shutdown, unless its directory has "
    "failed") {
  const bool fails = GENERATE(false, true);
  CAPTURE(fails);
  ClusterWorld cluster(brokers, {}, {}, 2);  // Broker 1 is the only controller.
  const sim::NodeId second_disk = add_second_disk(cluster, 2);
  cluster.as_client([](Env& env) {
    RawClient client(env, ClusterWorld::address(2));
    REQUIRE(create_unsynced_pair(client) == ErrorCode::none);
    produce_to_leader(env, client, "t", "acknowledged");
  });
  REQUIRE(!cluster.world.peek_directory(second_disk, "t-0").empty());
  REQUIRE(cluster.stop(3).has_value());

  // The controller is down, so it can learn of the failure only from the next registration.
  cluster.crash(1);
  cluster.world.set_read_only(second_disk, fails);
  cluster.world.run_for(2s);
  REQUIRE(cluster.broker(2).log_directories().offline_count() == (fails ? 1 : 0));
  REQUIRE(cluster.stop(2).has_value());
  cluster.world.set_read_only(second_disk, false);

  const auto leader = [&] {
    cluster.world.run_for(quiet);
    std::int32_t id = 0;
    cluster.as_client([&](Env& env) {
      RawClient client(env, ClusterWorld::address(1));
      id = partition_of(client, "t").leader_id;
    });
    return id;
  };
  cluster.start(1);
  cluster.start(2);
  CHECK(leader() == (fails ? metadata::no_broker : 2));
  cluster.start(3);
  CHECK(leader() != metadata::no_broker);
  REQUIRE(cluster.stop(2).has_value());  // The broker must not outlive its second disk.
}

}  // namespace faultline
