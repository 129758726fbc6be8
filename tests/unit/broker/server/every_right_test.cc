// Tests every API with each single permission, and with none. The table below holds Kafka's rules,
// written independently of the broker's rules.
//
// A request may need several permissions. The test replaces each needed permission in turn with
// every existing permission, while the client keeps the others. A refused request must get the
// correct error and change nothing. Redpanda once had four APIs without a check (its PR 14969), and
// one API that checked the wrong permission (PR 22520).
#include <set>

#include "acl_world.h"

namespace faultline::acl_tests {
namespace {

using namespace protocol;
using Right = std::pair<ResourceType, Operation>;

/// The resources that a request can act on. The topic has a record, the group has an offset, and
/// the producer has an open transaction in partition 0.
struct Scene {
  std::string prefix;  // The common prefix of both topic names.
  std::string topic;
  std::string new_topic;  // This topic does not exist.
  std::string group;
  std::string transaction;
  Uuid topic_id = {};
  std::int64_t producer = -1;
  std::int16_t epoch = -1;
};

/// The client needs at least one of `rights`. Otherwise the response contains `error`. If `error`
/// is `none`, the response omits `hidden` instead.
struct Need {
  std::vector<Right> rights;
  ErrorCode error;
  std::string Scene::* hidden = nullptr;
};

enum Effect : std::uint8_t { harmless, changes };  // Whether an allowed request changes anything.

struct Case {
  ApiKey key;
  Version version;
  Slice frame;
  Effect effect;
  std::vector<Need> needs;
};

template <class Request>
Case with(const Request& request, Version version, Effect effect, std::vector<Need> needs) {
  return {Request::api_key, version, concatenate(request_frame(1, "raw", version, request)), effect,
          std::move(needs)};
}

Need on(ResourceType type, Operation operation, ErrorCode error) {
  Need need{{{type, operation}}, error};
  if (operation == Operation::describe_configs)
    need.rights.emplace_back(type, Operation::alter_configs);
  if (operation != Operation::describe) return need;
  for (const Operation stronger :
       {Operation::read, Operation::write, Operation::remove, Operation::alter})
    need.rights.emplace_back(type, stronger);
  return need;
}
Need topic(Operation operation) {
  return on(ResourceType::topic, operation, ErrorCode::topic_authorization_failed);
}
Need group(Operation operation) {
  return on(ResourceType::group, operation, ErrorCode::group_authorization_failed);
}
Need cluster(Operation operation) {
  return on(ResourceType::cluster, operation, ErrorCode::cluster_authorization_failed);
}
Need txn(Operation operation) {
  return on(ResourceType::transactional_id, operation,
            ErrorCode::transactional_id_authorization_failed);
}
/// Returns a `Need` that accepts the rights of either argument, with the error of `first`.
Need either(Need first, const Need& second) {
  first.rights.insert(first.rights.end(), second.rights.begin(), second.rights.end());
  return first;
}
Need listed(const Need& need, std::string Scene::* name) {
  return {need.rights, ErrorCode::none, name};
}

std::vector<Case> record_cases(const Scene& s) {
  using enum Operation;
  ProduceRequest by_id = produce_request("", 1, batch_of({"v"}));
  by_id.topic_data[0].topic_id = s.topic_id;
  const BatchOptions in_transaction{.producer_id = s.producer,
                                    .producer_epoch = s.epoch,
                                    .base_sequence = 0,
                                    .transactional = true};
  ProduceRequest transactional = produce_request(s.topic, 1, batch_of({"v"}, 1000, in_transaction));
  transactional.transactional_id = s.transaction;
  FetchRequest fetch = fetch_request(s.topic, 1, 0);
  fetch.topics[0].topic_id = s.topic_id;
  FetchRequest as_follower = fetch;
  as_follower.replica_id = 7;
  return {
      with(produce_request(s.topic, 1, batch_of({"v"})), 12, changes, {topic(write)}),
      with(by_id, 13, changes, {topic(write)}),
      with(transactional, 12, changes, {txn(write), topic(write)}),  // CVE-2018-17196
      with(fetch, 12, harmless, {topic(read)}),
      with(fetch, 13, harmless, {topic(read)}),
      with(ShareFetchRequest{.group_id = s.group,
                             .member_id = "m",
                             .max_records = 1,
                             .topics = {{s.topic_id, {{1}}}}},
           2, harmless, {group(read), topic(read)}),
      with(ShareAcknowledgeRequest{s.group, "m", 1}, 2, harmless, {group(read)}),
      // CVE-2018-1288
      with(as_follower, 12, harmless, {{{}, ErrorCode::topic_authorization_failed}}),
      with(ListOffsetsRequest{-1, 0, {{s.topic, {{1, -1, latest}}}}}, 8, harmless,
           {topic(describe)}),
      with(OffsetForLeaderEpochRequest{-1, {{s.topic, {{1, -1, 0}}}}}, 4, harmless,
           {either(topic(describe), cluster(cluster_action))}),
      with(DeleteRecordsRequest{{{s.topic, {{1, 1}}}}, 1000}, 2, changes, {topic(remove)}),
      with(DescribeProducersRequest{{{s.topic, {1}}}}, 0, harmless, {topic(read)}),
  };
}

std::vector<Case> topic_cases(const Scene& s) {
  using enum Operation;
  const auto metadata = [](const Uuid& id, const std::string& name) {
    return MetadataRequest{{{{id, name}}}};
  };
  std::vector<Case> cases{
      with(metadata({}, s.topic), 0, harmless, {topic(describe)}),
      with(metadata(s.topic_id, ""), 12, harmless, {topic(describe)}),
      with(metadata({}, s.new_topic), 12, changes,
           {topic(describe), either(topic(create), cluster(create))}),
      with(MetadataRequest{}, 12, harmless, {listed(topic(describe), &Scene::topic)}),
      with(DescribeTopicPartitionsRequest{{{s.topic}}, 10, {}}, 0, harmless, {topic(describe)}),
      with(DescribeTopicPartitionsRequest{}, 0, harmless, {listed(topic(describe), &Scene::topic)}),
      with(CreateTopicsRequest{{{s.new_topic, 1, 1, {}, {}}}}, 4, changes,
           {either(topic(create), cluster(create))}),
      with(DeleteTopicsRequest{{}, {s.topic}, 1000}, 5, changes,
           {either(topic(remove), cluster(remove))}),
      with(DeleteTopicsRequest{{{{}, s.topic_id}}, {}, 1000}, 6, changes,
           {either(topic(remove), cluster(remove))}),
      with(CreatePartitionsRequest{{{s.topic, 3, {}}}, 1000}, 3, changes, {topic(alter)}),
  };
  const std::string number = s.group.substr(1, s.group.size() - 2);
  const auto add_settings = [&](std::int8_t type, const std::string& name, const std::string& key,
                                Need (*need)(Operation)) {
    cases.push_back(with(DescribeConfigsRequest{{{type, name, {{key}}}}}, 4, harmless,
                         {need(describe_configs)}));
    cases.push_back(with(AlterConfigsRequest{{{type, name, {{key, "5" + number}}}}}, 2, changes,
                         {need(alter_configs)}));
    cases.push_back(with(IncrementalAlterConfigsRequest{{{type, name, {{key, 0, "5" + number}}}}},
                         1, changes, {need(alter_configs)}));
  };
  add_settings(2, s.topic, "retention.ms", topic);
  const auto dead_letters_to = [&](const std::string& name) {
    return IncrementalAlterConfigsRequest{
        {{32, s.group, {{"errors.deadletterqueue.topic.name", 0, name}}}}, /*validate_only=*/true};
  };
  cases.push_back(
      with(dead_letters_to(s.topic), 1, harmless, {group(alter_configs), topic(write)}));
  cases.push_back(
      with(dead_letters_to(s.new_topic), 1, harmless,
           {group(alter_configs), topic(write), either(topic(create), cluster(create))}));
  add_settings(32, s.group, "consumer.heartbeat.interval.ms", group);
  add_settings(4, "2", "max.connections", cluster);
  return cases;
}

std::vector<Case> group_cases(const Scene& s) {
  using enum Operation;
  using Topics = std::vector<OffsetFetchRequest::Topic>;
  ConsumerGroupHeartbeatRequest join{s.group, "m", 0, {}, {}, 3'600'000, std::vector{s.topic},
                                     {},      {},  {}};
  join.topic_partitions.emplace();
  const OffsetCommitRequest commit{s.group, -1, "",
                                   {},      -1, {{s.topic, {{1, 1, -1, {}}}, s.topic_id}}};
  const Topics wanted{{s.topic, {1}, s.topic_id}};
  return {
      with(FindCoordinatorRequest{s.group, 0, {}}, 3, harmless, {group(describe)}),
      with(FindCoordinatorRequest{"", 1, {s.transaction}}, 4, harmless, {txn(describe)}),
      with(JoinGroupRequest{s.group, 1'800'000, 1'800'000, "", {}, "any", {{"p", {1}}}, {}}, 9,
           harmless, {group(read)}),
      with(SyncGroupRequest{s.group, 1, "m", {}, {}, {}, {}}, 3, harmless, {group(read)}),
      with(HeartbeatRequest{s.group, 1, "m", {}}, 4, harmless, {group(read)}),
      with(LeaveGroupRequest{s.group, "m", {}}, 2, harmless, {group(read)}),
      with(join, 1, changes, {group(read), topic(describe)}),
      with(DescribeGroupsRequest{{s.group}}, 5, harmless, {group(describe)}),
      with(ConsumerGroupDescribeRequest{{s.group}}, 1, harmless, {group(describe)}),
      with(ListGroupsRequest{}, 5, harmless,
           {listed(either(group(describe), cluster(describe)), &Scene::group)}),
      with(DeleteGroupsRequest{{s.group}}, 2, changes, {group(remove)}),
      with(commit, 9, changes, {group(read), topic(read)}),
      with(commit, 10, changes, {group(read), topic(read)}),
      with(OffsetFetchRequest{s.group, wanted, {}}, 1, harmless,
           {group(describe), topic(describe)}),
      with(OffsetFetchRequest{s.group, {}, {}}, 7, harmless,
           {group(describe), listed(topic(describe), &Scene::topic)}),
      with(OffsetFetchRequest{"", {}, {{s.group, {}, -1, wanted}}}, 10, harmless,
           {group(describe), topic(describe)}),
      with(OffsetFetchRequest{"", {}, {{s.group, {}, -1, {}}}}, 9, harmless,
           {group(describe), listed(topic(describe), &Scene::topic)}),
      with(OffsetDeleteRequest{s.group, {{s.topic, {{1}}}}}, 0, changes,
           {group(remove), topic(read)}),
  };
}

// The scene's group has another type, so these requests change nothing.
std::vector<Case> share_coordinator_cases(const Scene& s) {
  using enum Operation;
  const Need nodes_only{{}, ErrorCode::cluster_authorization_failed};
  const std::vector<DescribeShareGroupOffsetsRequest::Group::Topic> wanted{{s.topic, {1}}};
  return {
      with(FindCoordinatorRequest{"", 2, {s.group}}, 6, harmless, {cluster(cluster_action)}),
      with(ShareGroupHeartbeatRequest{s.group, "m", 0, {}, std::vector{s.topic}}, 1, harmless,
           {group(read), topic(describe)}),
      with(ShareGroupDescribeRequest{{s.group}}, 1, harmless, {group(describe)}),
      with(DescribeShareGroupOffsetsRequest{{{s.group, wanted}}}, 1, harmless,
           {group(describe), topic(describe)}),
      with(AlterShareGroupOffsetsRequest{s.group, {{s.topic, {{1, 0}}}}}, 0, harmless,
           {group(read), topic(read)}),
      with(DeleteShareGroupOffsetsRequest{s.group, {{s.topic}}}, 0, harmless,
           {group(remove), topic(read)}),
      with(ReadShareGroupStateRequest{s.group, {{s.topic_id, {{1, 0}}}}}, 0, harmless,
           {nodes_only}),
      with(WriteShareGroupStateRequest{s.group, {{s.topic_id, {{1, 0}}}}}, 1, harmless,
           {nodes_only}),
  };
}

std::vector<Case> transaction_cases(const Scene& s) {
  using enum Operation;
  const AddPartitionsToTxnRequest add{
      {{s.transaction, s.producer, s.epoch, false, {{s.topic, {1}}}}},
      s.transaction,
      s.producer,
      s.epoch,
      {{s.topic, {1}}}};
  const TxnOffsetCommitRequest commit{s.transaction,
                                      s.group,
                                      s.producer,
                                      s.epoch,
                                      -1,
                                      "",
                                      {},
                                      {{s.topic, {{1, 1, -1, {}}}, s.topic_id}}};
  return {
      with(InitProducerIdRequest{}, 4, harmless, {either(cluster(idempotent_write), topic(write))}),
      with(InitProducerIdRequest{s.transaction, 3'600'000}, 4, changes, {txn(write)}),
      with(add, 3, changes, {txn(write), topic(write)}),
      with(add, 4, changes, {cluster(cluster_action)}),
      with(AddOffsetsToTxnRequest{s.transaction, s.producer, s.epoch, s.group}, 3, changes,
           {txn(write), group(read)}),
      with(commit, 5, changes, {txn(write), group(read), topic(read)}),
      with(commit, 6, changes, {txn(write), group(read), topic(read)}),
      with(EndTxnRequest{s.transaction, s.producer, s.epoch, true}, 3, changes, {txn(write)}),
      with(WriteTxnMarkersRequest{{{s.producer, s.epoch, false, {{s.topic, {0}}}}}}, 1, harmless,
           {either(cluster(alter), cluster(cluster_action))}),
      with(DescribeTransactionsRequest{{s.transaction}}, 0, harmless,
           {txn(describe), listed(topic(describe), &Scene::topic)}),
      with(ListTransactionsRequest{}, 1, harmless, {listed(txn(describe), &Scene::transaction)}),
  };
}

std::vector<Case> cluster_cases(const Scene& s) {
  using enum Operation;
  return {
      with(ApiVersionsRequest{}, 3, harmless, {}),
      with(SaslHandshakeRequest{"PLAIN"}, 1, harmless, {}),
      with(SaslAuthenticateRequest{}, 2, harmless, {}),
      with(CreateDelegationTokenRequest{}, 3, harmless, {}),
      with(RenewDelegationTokenRequest{}, 2, harmless, {}),
      with(ExpireDelegationTokenRequest{}, 2, harmless, {}),
      with(DescribeDelegationTokenRequest{}, 3, harmless, {}),
      with(DescribeUserScramCredentialsRequest{}, 0, harmless, {cluster(describe)}),
      with(AlterUserScramCredentialsRequest{{}, {{s.group, 1, 4096, {1}, {2}}}}, 0, changes,
           {cluster(alter)}),
      with(DescribeClientQuotasRequest{}, 1, harmless, {cluster(describe_configs)}),
      with(AlterClientQuotasRequest{{{{{"user", s.group}}, {{"producer_byte_rate", 1000, false}}}}},
           1, changes, {cluster(alter_configs)}),  // Redpanda PR 22520
      with(DescribeClusterRequest{}, 2, harmless, {}),
      with(acl::wire_filter<DescribeAclsRequest>({}), 3, harmless, {cluster(describe)}),
      with(CreateAclsRequest{{{2, s.topic, 3, "User:other", "*", 3, 3}}}, 3, changes,
           {cluster(alter)}),
      with(DeleteAclsRequest{{acl::wire_filter<DeleteAclsRequest::Filter>(
               {.principal = "User:other"})}},
           3, changes, {cluster(alter)}),
      with(IncrementalAlterConfigsRequest{{{8, "2", {{"isr", 0, "WARN"}}}}}, 1, harmless,
           {cluster(alter_configs)}),
      with(ListConfigResourcesRequest{}, 1, harmless, {cluster(describe_configs)}),
      with(AlterReplicaLogDirsRequest{{{"d", {{s.topic, {0}}}}}}, 2, harmless, {cluster(alter)}),
      with(DescribeLogDirsRequest{}, 4, harmless, {cluster(describe)}),
      with(ElectLeadersRequest{ElectionType::preferred, {{{s.topic, {0}}}}}, 0, harmless,
           {cluster(alter)}),
      with(AlterPartitionReassignmentsRequest{1000, {{s.topic, {{0, {}}}}}}, 0, harmless,
           {cluster(alter)}),
      with(ListPartitionReassignmentsRequest{}, 0, harmless, {cluster(describe)}),
      with(DescribeQuorumRequest{{{"__cluster_metadata", {{0}}}}}, 2, harmless,
           {cluster(describe)}),
      with(UpdateFeaturesRequest{1000, {{"no.such", 1}}}, 1, harmless, {cluster(alter)}),
      with(UnregisterBrokerRequest{7}, 0, harmless, {cluster(alter)}),
      with(AddRaftVoterRequest{"another", 1000, 7, {}, {}}, 0, harmless, {cluster(alter)}),
      with(RemoveRaftVoterRequest{"another", 7, {}}, 0, harmless, {cluster(alter)}),
  };
}

std::vector<Case> all_cases(const Scene& scene) {
  std::vector<Case> all;
  for (const auto make : {record_cases, topic_cases, group_cases, share_coordinator_cases,
                          transaction_cases, cluster_cases}) {
    for (Case& one : make(scene)) all.push_back(std::move(one));
  }
  return all;
}

std::set<ApiKey> served_by(RawClient& listener) {
  std::set<ApiKey> keys;
  for (const auto& api : listener.call(ApiVersionsRequest{}, 3).api_keys) keys.insert(api.api_key);
  return keys;
}

std::vector<Right> every_right() {
  std::vector<Right> rights;
  for (const auto type : {ResourceType::topic, ResourceType::group, ResourceType::cluster,
                          ResourceType::transactional_id}) {
    for (auto code = static_cast<int>(Operation::read);
         code <= static_cast<int>(Operation::idempotent_write); ++code)
      rights.emplace_back(type, static_cast<Operation>(code));
  }
  return rights;
}

/// Runs the cases, either as a client of the broker or by forwarding them unchecked to the
/// controller.
class RightsTester {
 public:
  RightsTester(Env& env, AclWorld& world, bool in_envelopes)
      : env_(env),
        world_(world),
        in_envelopes_(in_envelopes),
        admin(AclWorld::connect_as_member(env, 2)),
        controller(AclWorld::connect_as_member(env, 1, AclWorld::controller_address)) {
    start_coordinators(env, admin);
    set_scene();
  }

  void try_all_rights(std::size_t index) {
    const std::vector<Need> needs = cases[index].needs;
    INFO(to_string(cases[index].key) << " version " << cases[index].version << ", case " << index);
    if (needs.empty()) attempt(index, {}, {{}, ErrorCode::none}, true);
    for (const Need& need : needs) {
      std::vector<Right> others;
      for (const Need& other : needs) {
        if (&other != &need) others.push_back(other.rights.front());
      }
      attempt(index, others, need, false);
      for (const Right& right : every_right()) {
        INFO("with " << to_string(right.second) << " on the " << to_string(right.first));
        std::vector<Right> held = others;
        held.push_back(right);
        attempt(index, held, need, std::ranges::count(need.rights, right) > 0);
      }
    }
  }

 private:
  void set_scene() {
    for (const std::string& old : {scene_.topic, scene_.new_topic}) delete_topic(admin, old);
    const std::string number = std::to_string(++scenes_);
    scene_ = {"t" + number + "-", "t" + number + "-old", "t" + number + "-new", "g" + number + "-",
              "x" + number + "-"};
    create_topic(admin, scene_.topic, 2);
    pass_time(env_, 100ms);
    scene_.topic_id = world_.broker(2).image().topic(scene_.topic)->id;
    produce(admin, scene_.topic, 1, batch_of({"secret"}));
    admin.call(
        OffsetCommitRequest{scene_.group, -1, "", {}, -1, {{scene_.topic, {{1, 0, -1, {}}}}}}, 9);
    const auto producer = admin.call(InitProducerIdRequest{scene_.transaction, 3'600'000}, 4);
    scene_.producer = producer.producer_id;
    scene_.epoch = producer.producer_epoch;
    admin.call(
        AddPartitionsToTxnRequest{
            {}, scene_.transaction, scene_.producer, scene_.epoch, {{scene_.topic, {0}}}},
        3);
    create_acls(
        admin, {{ResourceType::group, scene_.group, acl::PatternType::literal, "User:other", "*"}});
    cases = all_cases(scene_);
  }

  acl::Binding binding_of(const Right& right) {
    const auto [type, operation] = right;
    acl::Binding binding =
        allowed(operation, type, type == ResourceType::group ? scene_.group : scene_.transaction);
    if (type == ResourceType::cluster) binding.name = acl::cluster_name;
    if (type == ResourceType::topic)
      std::tie(binding.name, binding.pattern_type) =
          std::pair(scene_.prefix, acl::PatternType::prefixed);
    binding.host = admin.stream().local().host;
    return binding;
  }

  /// Summarizes everything that a request can change: the metadata, the logger levels, and all
  /// logs, including the coordinators' logs.
  std::string state() {
    std::string text = std::to_string(world_.broker(1).image().applied());
    for (const auto& [logger, level] : world_.broker(2).loggers().levels()) text += " " + level;
    for (const auto& partition : world_.broker(2).replicas().partitions())
      text += " " + std::to_string(partition->log_start_offset()) + ".." +
              std::to_string(partition->log_end_offset());
    return text;
  }

  Slice response_to(const Case& one) {
    if (in_envelopes_) {
      const auto blob = [](Bytes bytes) { return Blob(bytes.begin(), bytes.end()); };
      const EnvelopeRequest envelope{blob(one.frame.from(frame_length_bytes)),
                                     blob(as_bytes("User:ANONYMOUS")),
                                     blob(as_bytes(admin.stream().local().host))};
      return Slice::copy_of(as_text(controller.call(envelope, 0).response_data.value()));
    }
    RawClient client(env_, AclWorld::address(2));
    client.send_bytes(one.frame);
    codec::Reader reader(client.next_frame().value());
    decode_response_header(reader, one.key, one.version).value();
    return reader.rest();
  }

  void attempt(std::size_t index, const std::vector<Right>& held, const Need& need, bool passes) {
    const Case& one = cases[index];
    std::vector<acl::Binding> bindings;
    for (const Right& right : held) bindings.push_back(binding_of(right));
    set_acls(admin, bindings);
    const std::string before = state();
    codec::Reader reader(response_to(one));
    const AnyMessage& kind = response_of(one.key);
    const std::string response = kind.print(kind.decode(reader, one.version).value(), one.version);
    pass_time(env_, passes ? 100ms : 5ms);
    INFO(response);
    const auto has = [&](std::string_view text) {
      return response.find(text) != std::string::npos;
    };
    const bool has_changed = state() != before;
    if (passes || need.hidden != nullptr) {
      CHECK_FALSE(has("AUTHORIZATION_FAILED"));
      if (need.hidden != nullptr) CHECK(has(scene_.*need.hidden) == passes);
    } else {
      CHECK(has(to_string(need.error)));
    }
    if (!passes || one.effect == changes) CHECK(has_changed == passes);
    if (has_changed) set_scene();
  }

  Env& env_;
  AclWorld& world_;
  const bool in_envelopes_;
  Scene scene_;
  int scenes_ = 1000;

 public:
  RawClient admin;
  RawClient controller;
  std::vector<Case> cases;
};

}  // namespace

TEST_CASE_METHOD(AclWorld,
                 "acls: each API of a broker passes with exactly Kafka's rights, and changes "
                 "nothing without them") {
  as_client([&](Env& env) {
    RightsTester tester(env, *this, /*in_envelopes=*/false);
    for (const ApiKey key : served_by(tester.admin)) {
      INFO(to_string(key) << " is served, but has no case here");
      REQUIRE(std::ranges::count(tester.cases, key, &Case::key) > 0);
    }
    for (std::size_t i = 0; i < tester.cases.size(); ++i) tester.try_all_rights(i);
  });
}

TEST_CASE_METHOD(AclWorld, "acls: the controller asks the same rights of each forwarded request") {
  as_client([&](Env& env) {
    RightsTester tester(env, *this, /*in_envelopes=*/true);
    const std::set<ApiKey> served = served_by(tester.controller);
    for (std::size_t i = 0; i < tester.cases.size(); ++i) {
      if (served.contains(tester.cases[i].key) && !tester.cases[i].needs.empty())
        tester.try_all_rights(i);
    }
  });
}

TEST_CASE_METHOD(AclWorld,
                 "acls: no right lets a client send a controller anything but questions") {
  as_client([&](Env& env) {
    RawClient admin(connect_as_member(env, 2));
    RawClient client(env, controller_address(1));
    const ErrorCode without =
        client.call(DescribeQuorumRequest{{{"__cluster_metadata", {{0}}}}}, 2).error_code;
    set_acls(admin, {allowed(Operation::all, ResourceType::cluster, "kafka-cluster"),
                     allowed(Operation::all, ResourceType::topic, "*")});
    const ErrorCode with_all =
        client.call(DescribeQuorumRequest{{{"__cluster_metadata", {{0}}}}}, 2).error_code;
    CHECK(without == ErrorCode::cluster_authorization_failed);
    CHECK(with_all == ErrorCode::none);
    for (const ApiKey key : served_by(client)) {
      if (key == ApiKey::api_versions || key == ApiKey::describe_cluster ||
          key == ApiKey::describe_quorum)
        continue;
      if (key == ApiKey::sasl_handshake || key == ApiKey::sasl_authenticate) continue;
      INFO(to_string(key));
      RawClient other(env, controller_address(1));
      other.send_default(request_of(key));
      if (other.next_frame()) other.end();
    }
  });
}

}  // namespace faultline::acl_tests
