// Tests what is durable when a broker notes that it has shut down cleanly.
#include "broker/replica/repair/durable_extents.h"
#include "cluster_world.h"
#include "replicated_topic.h"
#include "requests.h"

namespace faultline {

// The controller trusts such a broker, so the broker must notice a log that has gone since.
TEST_CASE("clean shutdown: a power loss after it leaves the extents of the logs as they are") {
  ClusterWorld cluster(brokers);
  cluster.as_client([](Env& env) {
    RawClient client(env, ClusterWorld::address(2));
    REQUIRE(create_replicated(client, "t", {{"flush.messages", "1000000"}}) == ErrorCode::none);
  });
  cluster.world.run_for(quiet);
  cluster.as_client([](Env& env) {
    RawClient client(env, ClusterWorld::address(2));
    RawClient leader(env, ClusterWorld::address(partition_of(client, "t").leader_id));
    produce_to_leader(env, leader, "t", "acknowledged");
  });
  REQUIRE(cluster.stop(2).has_value());

  const std::optional<Slice> written = cluster.world.peek(cluster.node(2), extents_file);
  const std::optional<Slice> durable = cluster.world.peek_durable(cluster.node(2), extents_file);
  REQUIRE(written.has_value());
  REQUIRE(durable.has_value());
  CHECK(std::ranges::equal(written->bytes(), durable->bytes()));
}

}  // namespace faultline
