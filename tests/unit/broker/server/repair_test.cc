// Tests repairs over real connections. A replica that reads for a repair is told about damage,
// while a consumer waits and then gets its records.
#include "cluster_world.h"
#include "requests.h"

namespace faultline {

TEST_CASE(
    "repair: a damaged replica serves a consumer from another replica's copy, but refuses repair "
    "reads") {
  ClusterWorld cluster(brokers);
  // The value is large so that the flipped bit lands in it, where recovery does not look.
  const std::string value(10'000, 'x');
  std::int32_t damaged = 0;
  Uuid topic_id;
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    protocol::CreateTopicsRequest request;
    auto& wanted = request.topics.emplace_back();
    wanted.name = "t";
    wanted.num_partitions = 1;
    wanted.replication_factor = brokers;
    REQUIRE(any.call(request, 7).topics.at(0).error_code == ErrorCode::none);
    const auto topic = metadata_of(any, {"t"}).topics.at(0);
    topic_id = topic.topic_id;
    const std::int32_t leader = topic.partitions.at(0).leader_id;
    damaged = leader % brokers + 1;
    RawClient client(env, ClusterWorld::address(leader));
    REQUIRE(produce(client, "t", 0, batch_of({value})).error_code == ErrorCode::none);
  });
  cluster.world.run_for(1s);  // The follower learns the watermark.
  REQUIRE(cluster.stop(damaged).has_value());
  REQUIRE(cluster.world.rot(cluster.node(damaged), "t-0/00000000000000000000.log"));
  cluster.start(damaged);
  cluster.world.run_for(5s);
  cluster.as_client([&](Env& env) {
    RawClient client(ClusterWorld::connect_as_member(env, damaged));
    constexpr Version newest = 17;
    protocol::FetchRequest request = fetch_request("", 0, 0);
    request.topics[0].topic_id = topic_id;
    request.replica_state = {-1, 7};
    REQUIRE(only(client.call(request, newest)).error_code == ErrorCode::corrupt_message);
    request.replica_state = {};
    REQUIRE(values_of(client.call(request, newest)) == std::vector<std::string>{value});
  });
}

}  // namespace faultline
