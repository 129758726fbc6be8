// Tests the group handlers over the wire protocol. tests/unit/broker/group covers the coordinator's
// decisions.
#include "requests.h"

namespace faultline {
namespace {

/// A single broker that coordinates all groups and has a topic "t".
struct GroupWorld : BrokerWorld {
  GroupWorld() {
    config().offsets_topic_num_partitions = 2;
    crash_and_restart();
    as_client([](Env& env) {
      RawClient client(env);
      create_topic(client, "t", 1);
      client.call(protocol::FindCoordinatorRequest{"g", 0, {}}, 3);
    });
    world.run_for(1s);
  }

  static protocol::JoinGroupRequest join() {
    return {"g", 30'000, 60'000, "", {}, "any", {{"p", {1}}}, {}};
  }
  static ErrorCode commit(RawClient& client, const std::string& group) {
    return client
        .call(protocol::OffsetCommitRequest{group, -1, "", {}, -1, {{"t", {{0, 5, -1, {}}}}}}, 9)
        .topics.at(0)
        .partitions.at(0)
        .error_code;
  }
};

}  // namespace

TEST_CASE_METHOD(
    GroupWorld,
    "groups: while a coordinator loads, heartbeats pass and each version of OffsetFetch says so") {
  std::string member;
  as_client([&](Env& env) {
    RawClient client(env);
    member = client.call(join(), 3).member_id;
    client.call(protocol::SyncGroupRequest{"g", 1, member, {}, {}, {}, {{member, Blob(1)}}}, 3);
  });
  world.crash(broker);
  world.disk(broker).read_time = {.min = 50ms, .max = 50ms};
  const sim::NodeId asker = spawn_client([&](Env& env) {
    auto stream = env.network.connect(broker_address, no_deadline);
    while (!stream) stream = env.network.connect(broker_address, no_deadline);
    RawClient client(std::move(*stream));
    const protocol::OffsetFetchRequest fetch{
        "g", std::vector<protocol::OffsetFetchRequest::Topic>{{"t", {0}}}, {}};
    // Wait until the broker leads again.
    while (client.call(fetch, 7).error_code == ErrorCode::not_coordinator) continue;
    client.send(protocol::HeartbeatRequest{"g", 1, member, {}}, 4);
    client.send(fetch, 1);
    client.send(fetch, 7);
    const auto beat = client.receive<protocol::HeartbeatResponse>(4);
    const auto old = client.receive<protocol::OffsetFetchResponse>(1);
    const auto recent = client.receive<protocol::OffsetFetchResponse>(7);
    CHECK(beat.error_code == ErrorCode::none);
    CHECK(old.topics.at(0).partitions.at(0).error_code == ErrorCode::coordinator_load_in_progress);
    CHECK(recent.error_code == ErrorCode::coordinator_load_in_progress);
  });
  start();
  run_until([&] { return !world.is_running(asker); }, 60s);
}

TEST_CASE_METHOD(GroupWorld, "groups: a JoinGroup that waits does not hold a stopping broker up") {
  ErrorCode error = ErrorCode::none;
  spawn_client([&](Env& env) {
    RawClient(env).call(join(), 3);
    error = RawClient(env).call(join(), 3).error_code;
  });
  world.run_for(5s);
  REQUIRE(stop(3s).has_value());
  CHECK((error == ErrorCode::not_coordinator || error == ErrorCode::coordinator_not_available));
}

TEST_CASE_METHOD(GroupWorld,
                 "groups: requests about many groups list each group once, with its own error") {
  as_client([](Env& env) {
    RawClient client(env);
    const std::vector committed{commit(client, "a"), commit(client, "b"),
                                commit(client, std::string(40'000, 'x'))};
    CHECK(committed == std::vector{ErrorCode::none, ErrorCode::none, ErrorCode::invalid_group_id});
    const auto described =
        client.call(protocol::DescribeGroupsRequest{{"a", "b", "a", "c"}}, 6).groups;
    REQUIRE(described.size() == 3);
    CHECK(described[1].group_state == "Empty");
    CHECK(described[2].error_code == ErrorCode::group_id_not_found);
    const auto deleted = client.call(protocol::DeleteGroupsRequest{{"c", "a"}}, 2).results;
    CHECK(deleted ==
          decltype(deleted){{"c", ErrorCode::group_id_not_found}, {"a", ErrorCode::none}});
    const auto empty = client.call(protocol::ListGroupsRequest{{"EMPTY"}, {"Classic"}}, 5).groups;
    const auto stable = client.call(protocol::ListGroupsRequest{{"Stable"}, {}}, 5).groups;
    CHECK(empty == decltype(empty){{"b", "", "Empty", "classic"}});
    CHECK(stable.empty());
  });
}

TEST_CASE_METHOD(GroupWorld, "groups: a group's settings are checked, described and used") {
  as_client([](Env& env) {
    constexpr std::int8_t group_resource = 32;
    RawClient client(env);
    const auto set = [&](const std::string& key, const std::string& value) {
      return client
          .call(
              protocol::IncrementalAlterConfigsRequest{{{group_resource, "g", {{key, 0, value}}}}},
              1)
          .responses.at(0)
          .error_code;
    };
    const std::vector errors{set("nonsense", "1"), set("consumer.session.timeout.ms", "100"),
                             set("consumer.heartbeat.interval.ms", "70")};
    CHECK(errors ==
          std::vector{ErrorCode::invalid_config, ErrorCode::invalid_config, ErrorCode::none});
    const auto settings =
        client.call(protocol::DescribeConfigsRequest{{{group_resource, "g", {}}}}, 4)
            .results.at(0)
            .configs;
    CHECK(settings.at(0).value == "45000");
    CHECK(settings.at(1).value == "70");
    protocol::ConsumerGroupHeartbeatRequest beat{"g", "m", 0, {}, {}, 1000, {}, "t", {}, {}};
    beat.topic_partitions.emplace();
    const auto response = client.call(beat, 1);
    CHECK(response.heartbeat_interval_ms == 70);
  });
}

}  // namespace faultline
