// Tests ACLs over the wire protocol. every_right_test.cc covers the permissions that each API
// needs.
#include "acl_world.h"

namespace faultline::acl_tests {

TEST_CASE_METHOD(AclWorld,
                 "acls: a request is served for its allowed topics, and a hidden topic looks like "
                 "a missing one") {
  as_client([&](Env& env) {
    RawClient admin(connect_as_member(env, 2));
    RawClient client(env, address(2));
    for (const char* name : {"hidden", "open"}) create_topic(admin, name);
    set_acls(admin, {allowed(Operation::write, ResourceType::topic, "open")});
    pass_time(env, 1s);
    protocol::ProduceRequest request;
    for (const char* name : {"hidden", "open", "missing"})
      request.topic_data.push_back(produce_request(name, 0, batch_of({"v"})).topic_data[0]);
    request.acks = 1;
    request.timeout_ms = 1000;
    std::map<std::string, ErrorCode> produced;
    for (const auto& topic : client.call(request, 12).responses)
      produced[topic.name] = topic.partition_responses.at(0).error_code;
    std::map<std::string, ErrorCode> described;
    for (const auto& topic : metadata_of(client, {"hidden", "open", "missing"}).topics) {
      described[*topic.name] = topic.error_code;
      CHECK(topic.topic_id.is_zero() == (topic.name != "open"));
    }
    CHECK(produced ==
          std::map<std::string, ErrorCode>{{"hidden", ErrorCode::topic_authorization_failed},
                                           {"missing", ErrorCode::topic_authorization_failed},
                                           {"open", ErrorCode::none}});
    CHECK(described == produced);

    const protocol::MetadataRequest by_id{
        {{{broker(2).image().topic("hidden")->id, {}}, {Uuid::of(7, 7), {}}}}};
    const auto topics = client.call(by_id, 12).topics;
    CHECK_FALSE(topics.at(0).name.has_value());
    CHECK(topics.at(1).error_code == ErrorCode::unknown_topic_id);
    const auto page =
        client.call(protocol::DescribeTopicPartitionsRequest{{}, 1, {{"hidden", 0}}}, 0);
    CHECK(page.topics.at(0).name == "open");
    CHECK_FALSE(page.next_cursor.has_value());
  });
}

TEST_CASE_METHOD(
    AclWorld,
    "acls: an open connection loses a right with its ACL, and a refused fetch has no records") {
  as_client([&](Env& env) {
    RawClient admin(connect_as_member(env, 2));
    RawClient client(env, address(2));
    create_topic(admin, "t");
    pass_time(env, 1s);
    for (const bool has_right : {true, false, true}) {
      set_acls(admin, {allowed(Operation::all, ResourceType::topic, has_right ? "t" : "u")});
      const ErrorCode produced = produce(client, "t", 0, batch_of({"v"})).error_code;
      const auto fetched = only(client.call(fetch_request("t", 0, 0), fetch_by_name));
      CHECK(produced == (has_right ? ErrorCode::none : ErrorCode::topic_authorization_failed));
      CHECK(fetched.error_code == produced);
      CHECK(fetched.records.empty() == !has_right);
    }
    set_acls(admin, {});
    client.send_unanswered(produce_request("t", 0, batch_of({"v"}), 0), 12);
    client.end();
  });
}

TEST_CASE_METHOD(AclWorld, "acls: responses have only the authorized operations and settings") {
  as_client([&](Env& env) {
    RawClient admin(connect_as_member(env, 2));
    RawClient client(env, address(2));
    start_coordinators(env, admin);
    set_acls(admin, {allowed(Operation::create, ResourceType::cluster, "kafka-cluster"),
                     allowed(Operation::read, ResourceType::topic, "t"),
                     allowed(Operation::remove, ResourceType::group, "g")});
    const auto created =
        client.call(protocol::CreateTopicsRequest{{{"t", 1, 1, {}, {}}}}, 7).topics.at(0);
    CHECK(created.error_code == ErrorCode::none);
    CHECK(created.topic_config_error_code == ErrorCode::topic_authorization_failed);
    CHECK(created.num_partitions == -1);
    CHECK(created.configs->empty());
    const auto described = client.call(protocol::MetadataRequest{{}, false, true, true}, 10);
    CHECK(described.topics.at(0).topic_authorized_operations == (1 << 3 | 1 << 8));
    CHECK(described.cluster_authorized_operations == 0);
    const auto groups = client.call(protocol::DescribeGroupsRequest{{"g"}, true}, 5).groups;
    CHECK(groups.at(0).authorized_operations == (1 << 6 | 1 << 8));
    create_acls(admin, {allowed(Operation::describe, ResourceType::cluster, "kafka-cluster")});
    const auto cluster = client.call(protocol::DescribeClusterRequest{true}, 2);
    CHECK(cluster.cluster_authorized_operations == (1 << 5 | 1 << 8));
  });
}

TEST_CASE_METHOD(AclWorld,
                 "acls: a pattern subscribes only to the topics that its member may describe, as "
                 "the ACLs change") {
  as_client([&](Env& env) {
    RawClient admin(connect_as_member(env, 2));
    RawClient client(env, address(2));
    for (const char* name : {"t1", "t2"}) create_topic(admin, name);
    start_coordinators(env, admin);
    protocol::ConsumerGroupHeartbeatRequest join{"g", "m", 0, {}, {}, 60'000, {}, "t.*", {}, {}};
    join.topic_partitions.emplace();
    const acl::Binding member = allowed(Operation::read, ResourceType::group, "g");
    for (const char* visible : {"t1", "t2"}) {
      set_acls(admin, {member, allowed(Operation::describe, ResourceType::topic, visible)});
      const auto assigned = client.call(join, 1).assignment.value().topic_partitions;
      REQUIRE(assigned.size() == 1);
      CHECK(assigned[0].topic_id == broker(2).image().topic(visible)->id);
    }
    set_acls(admin, {member});
    const auto described =
        client.call(protocol::ConsumerGroupDescribeRequest{{"g"}}, 1).groups.at(0);
    CHECK(described.error_code == ErrorCode::topic_authorization_failed);
    CHECK(described.members.empty());
  });
}

TEST_CASE(
    "acls: the controller rechecks forwarded requests, but still creates the coordinators' topic "
    "for the broker") {
  AclWorld world([](BrokerConfig& config) {
    if (config.node_id == 2) config.super_users = "User:ANONYMOUS";
  });
  world.as_client([&](Env& env) {
    RawClient client(env, AclWorld::address(2));
    const ErrorCode created = create_topic(client, "t");
    const auto described = client.call(protocol::MetadataRequest{{{{{}, "u"}}}}, 12);
    client.call(protocol::FindCoordinatorRequest{"g", 0, {}}, 3);
    CHECK(created == ErrorCode::topic_authorization_failed);
    CHECK(described.topics.at(0).error_code == ErrorCode::topic_authorization_failed);
  });
  REQUIRE(world.broker(2).image().topics().size() == 1);
  CHECK(world.broker(2).image().topic("__consumer_offsets") != nullptr);
}

TEST_CASE_METHOD(
    AclWorld,
    "acls: a broker that starts does not serve by the ACLs that it had before (KAFKA-13649)") {
  as_client([&](Env& env) {
    RawClient admin(connect_as_member(env, 2));
    create_topic(admin, "t");
    set_acls(admin, {allowed(Operation::describe, ResourceType::topic, "t")});
  });
  REQUIRE(stop(2).has_value());
  as_client([&](Env& env) {
    RawClient controller(connect_as_member(env, 1, controller_address));
    acl::Binding denial = allowed(Operation::all, ResourceType::topic, "t");
    denial.permission = acl::Permission::deny;
    create_acls(controller, {denial});
  });
  crash(1);
  world.restart(node(2), 0s);
  world.restart(node(1), 5s);
  as_client([&](Env& env) {
    pass_time(env, 1s);
    const protocol::ListOffsetsRequest request{-1, 0, {{"t", {{0, -1, latest}}}}};
    std::optional<protocol::ListOffsetsResponse> response;
    while (!response) response = RawClient(env, address(2)).try_call(request, 8);
    CHECK(broker(1).controller_service()->active());
    CHECK(response->topics.at(0).partitions.at(0).error_code ==
          ErrorCode::topic_authorization_failed);
  });
}

TEST_CASE("acls: a node that trusts all peers does not start with an authorizer") {
  BrokerWorld world;
  REQUIRE(world.stop().has_value());
  world.config().authorizer_class_name = standard_authorizer;
  world.config().controller_listeners = "broker:9093";
  world.config().controller_quorum_bootstrap_servers = "1@broker:9093,2@other:9093";
  world.config().cluster_key = test_key;
  world.config().cluster_key->required = false;
  world.launch();
  REQUIRE(world.has_ended());
  CHECK_THAT(world.ended().error().detail,
             Catch::Matchers::ContainsSubstring("authorizer.class.name") &&
                 Catch::Matchers::ContainsSubstring("faultline key"));
}

TEST_CASE_METHOD(AclWorld, "acls: an envelope needs a principal and a whole request") {
  as_client([&](Env& env) {
    RawClient controller(connect_as_member(env, 1, controller_address));
    const Slice frame =
        concatenate(protocol::request_frame(1, "raw", 2, protocol::ElectLeadersRequest{}));
    const Bytes request = Bytes(frame).subspan(protocol::frame_length_bytes);
    const auto error_of = [&](Bytes data, const std::optional<Blob>& principal) {
      return controller
          .call(protocol::EnvelopeRequest{Blob(data.begin(), data.end()), principal, {}}, 0)
          .error_code;
    };
    const std::vector errors{error_of(request, Blob{'u'}), error_of(request, std::nullopt),
                             error_of(request.first(request.size() - 1), Blob{'u'})};
    CHECK(errors ==
          std::vector{ErrorCode::none, ErrorCode::invalid_request, ErrorCode::invalid_request});
  });
}

TEST_CASE_METHOD(AclWorld, "acls: null or missing or internal topics each get their own error") {
  as_client([&](Env& env) {
    RawClient admin(connect_as_member(env, 2));
    RawClient client(env, address(2));
    create_topic(admin, "t");
    start_coordinators(env, admin);
    set_acls(admin, {allowed(Operation::write, ResourceType::topic, "*"),
                     allowed(Operation::write, ResourceType::transactional_id, "x")});
    const std::vector deleted{delete_topic(client, "t"), delete_topic(client, "missing")};
    CHECK(deleted == std::vector{ErrorCode::topic_authorization_failed,
                                 ErrorCode::unknown_topic_or_partition});

    protocol::ElectLeadersRequest everywhere;
    everywhere.topic_partitions.reset();
    const auto elected = client.call(everywhere, 2);
    CHECK(elected.error_code == ErrorCode::cluster_authorization_failed);
    CHECK(elected.replica_election_results.empty());

    const auto page =
        client.call(protocol::DescribeTopicPartitionsRequest{{{"t"}}, 1, {{"not-listed", 0}}}, 0);
    CHECK(page.topics.at(0).error_code == ErrorCode::invalid_request);
    const auto nameless = client.call(protocol::MetadataRequest{{{{Uuid(), std::nullopt}}}}, 12);
    CHECK(nameless.topics.at(0).error_code == ErrorCode::unknown_topic_id);

    const protocol::AddPartitionsToTxnRequest add{
        {}, "x", 0, 0, {{"t", {0}}, {"__consumer_offsets", {0}}}};
    std::vector<ErrorCode> added;
    for (const auto& topic : client.call(add, 3).results_by_topic_v3_and_below)
      added.push_back(topic.results_by_partition.at(0).partition_error_code);
    CHECK(added ==
          std::vector{ErrorCode::operation_not_attempted, ErrorCode::topic_authorization_failed});
  });
}

}  // namespace faultline::acl_tests
