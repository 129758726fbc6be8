// Tests several brokers from the client's side. Every broker must give a client the same
// information and carry out its changes.
#include <algorithm>
#include <map>
#include <set>

#include "cluster_world.h"
#include "replicated_topic.h"
#include "requests.h"

namespace faultline {
namespace {

constexpr std::int8_t broker_resource = 4;
const std::vector<std::int32_t> all_brokers{1, 2, 3};

std::vector<std::int32_t> sorted(std::vector<std::int32_t> ids) {
  std::ranges::sort(ids);
  return ids;
}

/// Polls until `holds()` returns true.
void eventually(Env& env, const std::function<bool()>& holds, Duration limit = 60s) {
  const Time end = after(env.clock.now(), limit);
  for (;;) {
    const bool does = holds();
    if (does) return;
    REQUIRE(env.clock.now() < end);
    const Result<> slept = sleep_until(env.clock.now() + 100ms);
    REQUIRE(slept.has_value());
  }
}

protocol::DescribeConfigsResponse::Resource::Config described(RawClient& client, std::int8_t type,
                                                              const std::string& name,
                                                              const std::string& key) {
  protocol::DescribeConfigsRequest request;
  request.resources = {{type, name, std::vector<std::string>{key}}};
  request.include_synonyms = true;
  const auto response = client.call(request, 4);
  REQUIRE(response.results.at(0).error_code == ErrorCode::none);
  return response.results.at(0).configs.at(0);
}

}  // namespace

TEST_CASE("cluster: any broker reflects a requested change in its next response") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    for (std::int32_t id = 1; id <= brokers; ++id) {
      const std::string topic = "t" + std::to_string(id);
      RawClient client(env, ClusterWorld::address(id));
      REQUIRE(create_replicated(client, topic) == ErrorCode::none);
      const auto partition = partition_of(client, topic);
      REQUIRE(partition.error_code == ErrorCode::none);
      REQUIRE(sorted(partition.replica_nodes) == all_brokers);
      REQUIRE(sorted(partition.isr_nodes) == all_brokers);
      REQUIRE(grow_topic(client, topic, 4) == ErrorCode::none);
      REQUIRE(metadata_of(client, {topic}).topics.at(0).partitions.size() == 4);
      REQUIRE(set_config(client, topic, "retention.ms", "12345") == ErrorCode::none);
      REQUIRE(config_of(client, topic, "retention.ms") == "12345");
      REQUIRE(delete_topic(client, topic) == ErrorCode::none);
      REQUIRE(metadata_of(client, {topic}).topics.at(0).error_code ==
              ErrorCode::unknown_topic_or_partition);
    }
  });
}

TEST_CASE(
    "cluster: a topic that is made on demand has default.replication.factor replicas, and leaders "
    "in the next response") {
  ClusterWorld cluster(brokers, [](BrokerConfig& config) {
    config.default_replication_factor = 2;
    config.num_partitions = 3;
  });
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(3));
    protocol::MetadataRequest request;
    request.topics.emplace().emplace_back().name = "t";
    client.call(request, 12);
    const auto topic = client.call(request, 12).topics.at(0);
    REQUIRE(topic.error_code == ErrorCode::none);
    REQUIRE(topic.partitions.size() == 3);
    for (const auto& partition : topic.partitions) {
      REQUIRE(partition.error_code == ErrorCode::none);
      REQUIRE(partition.replica_nodes.size() == 2);
    }
  });
}

TEST_CASE(
    "cluster: a client that produces to the wrong broker is told which one leads, and where it "
    "is") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    const auto partition = partition_of(any, "t");
    const std::int32_t wrong = other_than(partition.leader_id);
    RawClient client(env, ClusterWorld::address(wrong));
    eventually(
        env, [&] { return metadata_of(client, {"t"}).topics.at(0).error_code == ErrorCode::none; });
    for (const std::int16_t acks : {std::int16_t{1}, std::int16_t{-1}}) {
      const auto response =
          client.call(produce_request("t", 0, batch_of({"x"}), acks), newest_produce);
      REQUIRE(only(response).error_code == ErrorCode::not_leader_or_follower);
      REQUIRE(only(response).current_leader.leader_id == partition.leader_id);
      REQUIRE(only(response).current_leader.leader_epoch == partition.leader_epoch);
      REQUIRE(response.node_endpoints.size() == 1);
      REQUIRE(response.node_endpoints[0].node_id == partition.leader_id);
      REQUIRE(response.node_endpoints[0].host == ClusterWorld::address(partition.leader_id).host);
    }
    RawClient leader(env, ClusterWorld::address(partition.leader_id));
    produce_to_leader(env, leader, "t", "x");
    REQUIRE(list_offset(leader, "t", -1).offset == 1);
    REQUIRE(list_offset(client, "t", -1).error_code == ErrorCode::not_leader_or_follower);
  });
}

TEST_CASE(
    "cluster: an old consumer reads only from the leader, and a stale epoch gets the current "
    "leader") {
  ClusterWorld cluster(brokers);
  std::int32_t old_leader = 0;
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    old_leader = partition_of(any, "t").leader_id;
    RawClient leader(env, ClusterWorld::address(old_leader));
    produce_to_leader(env, leader, "t", "x");
    RawClient follower(env, ClusterWorld::address(other_than(old_leader)));
    constexpr Version before_racks = 10;
    REQUIRE(only(follower.call(fetch_request("t", 0, 0), before_racks)).error_code ==
            ErrorCode::not_leader_or_follower);
    REQUIRE(values_of(leader.call(fetch_request("t", 0, 0), before_racks)) ==
            std::vector<std::string>{"x"});
  });
  cluster.crash(old_leader);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(other_than(old_leader)));
    eventually(env, [&] {
      return partition_of(client, "t").leader_id != old_leader &&
             partition_of(client, "t").leader_id > 0;
    });
    const auto topic = metadata_of(client, {"t"}).topics.at(0);
    const std::int32_t leader_id = topic.partitions.at(0).leader_id;
    REQUIRE(topic.partitions.at(0).leader_epoch > 0);
    RawClient leader(env, ClusterWorld::address(leader_id));
    protocol::FetchRequest request = fetch_request("", 0, 0);
    request.topics[0].topic_id = topic.topic_id;
    eventually(env, [&] { return only(leader.call(request, 17)).error_code == ErrorCode::none; });
    request.topics[0].partitions[0].current_leader_epoch = 0;
    const auto response = leader.call(request, 17);
    REQUIRE(only(response).error_code == ErrorCode::fenced_leader_epoch);
    REQUIRE(only(response).current_leader.leader_id == leader_id);
    REQUIRE(only(response).current_leader.leader_epoch == topic.partitions.at(0).leader_epoch);
    REQUIRE(response.node_endpoints.at(0).node_id == leader_id);
  });
}

TEST_CASE(
    "cluster: a new leader does not report the latest offset until its watermark has caught up "
    "(KIP-207)") {
  constexpr std::int32_t many = 5;
  ClusterWorld cluster(many);
  std::vector<std::int32_t> replicas;
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    protocol::DescribeClusterRequest describe;
    const std::int32_t controller = client.call(describe, 2).controller_id;
    for (std::int32_t id = 1; id <= many && replicas.size() < 3; ++id) {
      if (id != controller) replicas.push_back(id);
    }
    protocol::CreateTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    topic.num_partitions = topic.replication_factor = -1;
    topic.assignments = {{0, replicas}};
    REQUIRE(client.call(request, 7).topics.at(0).error_code == ErrorCode::none);
    RawClient leader(env, ClusterWorld::address(replicas[0]));
    produce_to_leader(env, leader, "t", "x");
  });
  // The last replica is in the in-sync set, and alive, but out of reach of the others.
  const sim::NetworkPartition cut = cluster.world.partition(
      {cluster.node(replicas[0]), cluster.node(replicas[1])}, {cluster.node(replicas[2])});
  cluster.as_client([&](Env& env) {
    RawClient leader(env, ClusterWorld::address(replicas[0]));
    REQUIRE(produce(leader, "t", 0, batch_of({"y"}), 1).error_code == ErrorCode::none);
    REQUIRE(sleep_until(env.clock.now() + 1s).has_value());
  });
  cluster.crash(replicas[0]);
  cluster.as_client([&](Env& env) {
    RawClient next(env, ClusterWorld::address(replicas[1]));
    eventually(env, [&] { return partition_of(next, "t").leader_id == replicas[1]; });
    eventually(env, [&] {
      return list_offset(next, "t", -1).error_code != ErrorCode::not_leader_or_follower;
    });
    REQUIRE(list_offset(next, "t", -1, -1, 8).error_code == ErrorCode::offset_not_available);
    REQUIRE(list_offset(next, "t", -1, -1, 5).error_code == ErrorCode::offset_not_available);
    REQUIRE(list_offset(next, "t", -1, -1, 4).error_code == ErrorCode::leader_not_available);
    REQUIRE(list_offset(next, "t", -2).offset == 0);
  });
  cluster.world.heal(cut);
  cluster.as_client([&](Env& env) {
    RawClient next(env, ClusterWorld::address(replicas[1]));
    eventually(env, [&] { return list_offset(next, "t", -1).offset == 2; });
  });
}

TEST_CASE(
    "cluster: a dead broker is not listed, its replicas are offline, and acks=all needs "
    "min.insync.replicas") {
  ClusterWorld cluster(brokers);
  std::int32_t gone = 0;
  std::int32_t leader_id = 0;
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(client, "t", {{"min.insync.replicas", "3"}}) == ErrorCode::none);
    leader_id = partition_of(client, "t").leader_id;
    gone = other_than(leader_id);
    RawClient leader(env, ClusterWorld::address(leader_id));
    produce_to_leader(env, leader, "t", "x");
  });
  cluster.crash(gone);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(leader_id));
    eventually(env, [&] { return metadata_of(client, {"t"}).brokers.size() == 2; });
    const auto partition = partition_of(client, "t");
    REQUIRE(partition.error_code == ErrorCode::none);
    REQUIRE(partition.offline_replicas == std::vector<std::int32_t>{gone});
    REQUIRE(partition.isr_nodes.size() == 2);

    protocol::DescribeTopicPartitionsRequest page;
    page.topics.push_back({"t"});
    client.send(page, 0);
    const auto told =
        client.receive<protocol::DescribeTopicPartitionsResponse>(0).topics.at(0).partitions.at(0);
    REQUIRE(told.eligible_leader_replicas == std::vector<std::int32_t>{gone});

    protocol::DescribeClusterRequest describe;
    REQUIRE(client.call(describe, 2).brokers.size() == 2);
    describe.include_fenced_brokers = true;
    const auto all = client.call(describe, 2).brokers;
    REQUIRE(all.size() == 3);
    for (const auto& broker : all) REQUIRE(broker.is_fenced == (broker.broker_id == gone));

    REQUIRE(produce(client, "t", 0, batch_of({"y"}), -1).error_code ==
            ErrorCode::not_enough_replicas);
    REQUIRE(produce(client, "t", 0, batch_of({"z"}), 1).error_code == ErrorCode::none);
    // No consumer can read it before enough replicas have it.
    REQUIRE(values_of(client.call(fetch_request("t", 0, 0), fetch_by_name)) ==
            std::vector<std::string>{"x"});
  });
  cluster.start(gone);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(leader_id));
    eventually(env, [&] {
      return produce(client, "t", 0, batch_of({"y"}), -1).error_code == ErrorCode::none;
    });
    REQUIRE(values_of(client.call(fetch_request("t", 0, 0), fetch_by_name)).size() == 3);
    REQUIRE(partition_of(client, "t").offline_replicas.empty());
  });
}

TEST_CASE(
    "cluster: a broker stopping after a log failure responds to requests waiting on its other "
    "partitions") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    protocol::CreateTopicsRequest request;
    auto& wanted = request.topics.emplace_back();
    wanted.name = "t";
    wanted.num_partitions = brokers + 1;  // One broker leads two partitions.
    wanted.replication_factor = brokers;
    REQUIRE(client.call(request, 7).topics.at(0).error_code == ErrorCode::none);
    std::map<std::int32_t, std::vector<std::int32_t>> led;
    const auto metadata = metadata_of(client, {"t"});
    for (const auto& partition : metadata.topics.at(0).partitions) {
      led[partition.leader_id].push_back(partition.partition_index);
    }
    const auto two =
        std::ranges::find_if(led, [](const auto& entry) { return entry.second.size() > 1; });
    REQUIRE(two != led.end());
    const std::int32_t id = two->first;
    const std::int32_t failing = two->second.at(0);
    const std::int32_t other = two->second.at(1);
    REQUIRE(sleep_until(env.clock.now() + quiet).has_value());

    std::vector<sim::NodeId> others;
    for (std::int32_t broker = 1; broker <= brokers; ++broker) {
      if (broker != id) others.push_back(cluster.node(broker));
    }
    cluster.world.partition({cluster.node(id)}, others);
    constexpr std::int32_t timeout_ms = 60'000;
    RawClient waiting(env, ClusterWorld::address(id));
    waiting.send(produce_request("t", other, batch_of({"x"}), -1, timeout_ms), newest_produce);
    cluster.world.fail_next_sync(cluster.node(id), "t-" + std::to_string(failing) + "/");
    RawClient unlucky(env, ClusterWorld::address(id));
    REQUIRE(produce(unlucky, "t", failing, batch_of({"y"})).error_code ==
            ErrorCode::kafka_storage_error);
    const Time failed = env.clock.now();
    REQUIRE(only(waiting.receive<protocol::ProduceResponse>(newest_produce)).error_code ==
            ErrorCode::not_leader_or_follower);
    REQUIRE(env.clock.now() - failed < 10s);
  });
}

TEST_CASE(
    "cluster: a cluster-wide default applies to every broker, and a per-broker default only to "
    "that broker") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(client, "t") == ErrorCode::none);
    const auto set_default = [&](const std::string& broker, const std::string& key,
                                 const std::string& value) {
      protocol::IncrementalAlterConfigsRequest request;
      request.resources = {{broker_resource, broker, {{key, 0, value}}}};
      return client.call(request, 1).responses.at(0).error_code;
    };
    REQUIRE(described(client, topic_resource, "t", "retention.ms").config_source == 5);
    REQUIRE(set_default("", "log.retention.ms", "12345") == ErrorCode::none);
    REQUIRE(set_default("2", "log.retention.ms", "777") == ErrorCode::none);
    REQUIRE(set_default("", "listeners", "elsewhere:1") == ErrorCode::invalid_request);
    for (std::int32_t id = 1; id <= brokers; ++id) {
      RawClient each(env, ClusterWorld::address(id));
      const std::string expected = id == 2 ? "777" : "12345";
      const std::int8_t source = id == 2 ? 2 : 3;
      eventually(env, [&] {
        return described(each, topic_resource, "t", "retention.ms").value == expected;
      });
      REQUIRE(described(each, topic_resource, "t", "retention.ms").config_source == source);
      const auto of_broker =
          described(each, broker_resource, std::to_string(id), "log.retention.ms");
      REQUIRE(of_broker.value == expected);
      REQUIRE(of_broker.config_source == source);
      REQUIRE_FALSE(of_broker.read_only);
      REQUIRE(described(each, broker_resource, "", "log.retention.ms").value == "12345");
    }
    REQUIRE(set_config(client, "t", "retention.ms", "1") == ErrorCode::none);
    const auto of_topic = described(client, topic_resource, "t", "retention.ms");
    REQUIRE(of_topic.value == "1");
    REQUIRE(of_topic.config_source == 1);
    REQUIRE(of_topic.synonyms.size() == 3);
  });
}

TEST_CASE(
    "cluster: a controller's port serves the controllers' APIs and closes the connection on the "
    "others") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::controller_address(1));
    const auto versions = client.call(protocol::ApiVersionsRequest{"test", "1"}, 4);
    std::set<protocol::ApiKey> served;
    for (const auto& api : versions.api_keys) served.insert(api.api_key);
    REQUIRE(served.contains(protocol::ApiKey::alter_partition));
    REQUIRE_FALSE(served.contains(protocol::ApiKey::produce));
    for (const protocol::AnyMessage& request : protocol::all_requests()) {
      if (served.contains(request.key)) continue;
      RawClient other(env, ClusterWorld::controller_address(1));
      other.send_default(request);
      other.end();
    }
    protocol::DescribeClusterRequest describe;
    REQUIRE(client.call(describe, 2).error_code == ErrorCode::mismatched_endpoint_type);
    describe.endpoint_type = 2;
    const auto controllers = client.call(describe, 2);
    REQUIRE(controllers.error_code == ErrorCode::none);
    REQUIRE(controllers.brokers.size() == 3);
    REQUIRE(controllers.controller_id >= 1);
  });
}

TEST_CASE("cluster: a broker that waits for a decision of the controller is not fenced for it") {
  ClusterWorld cluster(brokers);
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    const std::int32_t controller = metadata_of(any, {}).controller_id;
    RawClient waits(env, ClusterWorld::address(other_than(controller)));
    protocol::AddRaftVoterRequest request;
    request.timeout_ms = 20'000;
    request.voter_id = 9;  // This node does not exist, so the controller keeps waiting.
    request.voter_directory_id = Uuid::of(9, 9);
    request.listeners = {{"CONTROLLER", "broker-9", 9093}};
    const Time begin = env.clock.now();
    waits.send(request, 0);
    RawClient watcher(env, ClusterWorld::address(controller));
    while (env.clock.now() - begin < 19s) {
      REQUIRE(metadata_of(watcher, {}).brokers.size() == brokers);
      REQUIRE(sleep_until(env.clock.now() + 500ms).has_value());
    }
    REQUIRE(waits.receive<protocol::AddRaftVoterResponse>(0).error_code != ErrorCode::none);
    REQUIRE(env.clock.now() - begin >= 19s);
  });
}

TEST_CASE(
    "cluster: a broker whose quorum is lost refuses changes in time, still responds, and can be "
    "stopped") {
  ClusterWorld cluster(brokers);
  cluster.crash(2);
  cluster.crash(3);
  cluster.as_client([&](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    const Time begin = env.clock.now();
    protocol::CreateTopicsRequest request;
    request.timeout_ms = 3'000;
    auto& wanted = request.topics.emplace_back();
    wanted.name = "t";
    wanted.num_partitions = wanted.replication_factor = 1;
    const ErrorCode code = client.call(request, 7).topics.at(0).error_code;
    CAPTURE(to_string(code));
    REQUIRE((code == ErrorCode::request_timed_out || code == ErrorCode::not_controller));
    REQUIRE(env.clock.now() - begin < 5s);
    REQUIRE(metadata_of(client, {"t"}).topics.at(0).error_code ==
            ErrorCode::unknown_topic_or_partition);
    // Clients retry after the error expected here. After most other errors, they discard their data
    // for the topic.
    protocol::MetadataRequest creating;
    creating.topics.emplace().push_back({{}, "on-demand"});
    creating.allow_auto_topic_creation = true;
    REQUIRE(client.call(creating, 12).topics.at(0).error_code ==
            ErrorCode::unknown_topic_or_partition);
  });
  REQUIRE(cluster.stop(1, 30s).has_value());
}

}  // namespace faultline
