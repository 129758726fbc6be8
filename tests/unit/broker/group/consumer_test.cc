// Tests KIP-848 groups, and their conversion to and from classic groups.

#include "rig.h"

namespace faultline::group {

TEST_CASE_METHOD(
    Rig, "consumer: a partition moves when its owner has reported it gone, or has taken too long") {
  Consumer a("a"), b("b");
  a.beat(*this);
  b.beat(*this);
  a.beat(*this);
  CHECK(a.owned().size() == 2);
  CHECK(a.request.member_epoch == 1);
  fail_over();
  b.beat(*this);
  CHECK(b.owned().empty());
  CHECK(commit({"a", 1}, 1, {"t", 3}) == ErrorCode::none);
  SECTION("reported") {
    a.beat(*this);
    b.beat(*this);
    CHECK(b.owned().size() == 2);
    CHECK(commit({"a", 1}, 1, {"t", 0}) == ErrorCode::none);
    CHECK(commit({"a", 1}, 1, {"t", 3}) == ErrorCode::stale_member_epoch);
    CHECK(commit({"a", 3}) == ErrorCode::stale_member_epoch);
    CHECK(commit({"a", 3, 77}) == ErrorCode::illegal_generation);
  }
  SECTION("too long") {
    pass(21s);
    b.beat(*this);
    CHECK(b.owned().size() == 4);
    CHECK(a.beat(*this) == ErrorCode::unknown_member_id);
  }
  CHECK(state() == "consumer Stable");
}

TEST_CASE_METHOD(Rig, "consumer: lost responses are sent again, other epochs are fenced") {
  Consumer a("a");
  a.beat(*this);
  for (int i = 0; i < 2; ++i) {
    add_partitions("t", 1);
    beat(a.request);
  }
  CHECK(a.beat(*this) == ErrorCode::none);
  CHECK(a.owned().size() == 6);
  a.request.member_epoch = GENERATE(2, 4);
  CHECK(a.beat(*this) == ErrorCode::fenced_member_epoch);
}

TEST_CASE_METHOD(Rig, "consumer: an assignment is repeated until the member reports it back") {
  Consumer a("a");
  a.beat(*this);
  const Beat terse{"g", "a", 1, {}, {}, -1, {}, {}, {}, {}};
  CHECK(!beat(terse).assignment);
  pass(5s);
  CHECK(beat(terse).assignment);
  a.beat(*this);
  pass(5s);
  CHECK(!beat(terse).assignment);
}

TEST_CASE_METHOD(
    Rig, "consumer: a bad heartbeat gets the error of its field and leaves nothing behind") {
  const auto rejection = [&](void (*change)(Beat&)) {
    Consumer consumer("a");
    change(consumer.request);
    return consumer.beat(*this);
  };
  CHECK(rejection([](Beat& r) { r.member_id = ""; }) == ErrorCode::invalid_request);
  CHECK(rejection([](Beat& r) { r.member_id.resize(40'000); }) == ErrorCode::invalid_request);
  CHECK(rejection([](Beat& r) { r.member_epoch = away_epoch; }) == ErrorCode::invalid_request);
  CHECK(rejection([](Beat& r) { r.subscribed_topic_names.reset(); }) == ErrorCode::invalid_request);
  CHECK(rejection([](Beat& r) { r.member_epoch = 5; }) == ErrorCode::group_id_not_found);
  CHECK(rejection([](Beat& r) { r.server_assignor = "form"; }) == ErrorCode::unsupported_assignor);
  CHECK(rejection([](Beat& r) { r.subscribed_topic_regex = "("; }) ==
        ErrorCode::invalid_regular_expression);
  CHECK(memory.bytes_used == 0);
}

TEST_CASE_METHOD(
    Rig, "consumer: a member for which there is no space is refused, and the others go on") {
  add_partitions("large", 1000);
  Consumer a("a");
  a.beat(*this);
  SECTION("memory") { memory.bytes_max = 100'000; }
  SECTION("members") { config.group_consumer_max_size = 1; }
  CHECK(Consumer("b", {}, {"large"}).beat(*this) == ErrorCode::group_max_size_reached);
  a.beat(*this);
  CHECK(a.owned().size() == 4);
  CHECK(state() == "consumer Stable");
}

TEST_CASE_METHOD(Rig, "consumer: a static member's partitions wait for its successor") {
  Consumer a("a", "one"), successor("b", "one");
  a.beat(*this);
  CHECK(successor.beat(*this) == ErrorCode::unreleased_instance_id);
  Consumer zombie = a;
  a.leave(*this, away_epoch);
  successor.beat(*this);
  CHECK(successor.request.member_epoch == 1);
  CHECK(successor.owned().size() == 4);
  CHECK(zombie.beat(*this) == ErrorCode::fenced_instance_id);
}

TEST_CASE_METHOD(Rig,
                 "consumer: a pattern matches whole names, follows the topics, and takes several "
                 "heartbeats if it is dear") {
  Consumer a("a", {}, {});
  a.request.subscribed_topic_regex = "t|x{200}[0-9]{1,900}";
  add_partitions("tt", 1);
  a.beat(*this);
  CHECK(a.owned().size() == 4);
  for (int i = 0; i < 20; ++i) add_partitions(std::string(200, 'x') + std::to_string(i), 1);
  CHECK(beat(a.request).heartbeat_interval_ms < 100);
  delete_topic("t");
  for (int i = 0; i < 20; ++i) a.beat(*this);
  CHECK(a.owned().size() == 20);
  CHECK(beat(a.request).heartbeat_interval_ms == 5000);
}

TEST_CASE_METHOD(Rig, "consumer: a group's own settings go before the broker's") {
  image
      .apply(metadata::ConfigRecord{metadata::ConfigScope::group, "g",
                                    "consumer.session.timeout.ms", "2000"})
      .value();
  image
      .apply(metadata::ConfigRecord{metadata::ConfigScope::group, "g",
                                    "consumer.heartbeat.interval.ms", "300"})
      .value();
  CHECK(beat(Consumer("a").request).heartbeat_interval_ms == 300);
  pass(3s);
  CHECK(state() == "consumer Empty");
}

TEST_CASE_METHOD(
    Rig,
    "consumer: a group of 100 settles within two heartbeat intervals after a member has left") {
  add_partitions("t", 300);
  config.group_consumer_assignors = GENERATE("uniform", "range");
  std::vector<Consumer> members;
  for (int i = 0; i < 100; ++i) members.emplace_back(std::to_string(i));
  const auto interval = [&] {
    for (Consumer& member : members) {
      const Partitions before = member.owned();
      member.beat(*this);
      if (member.owned() != before) member.beat(*this);  // Clients report a change at once.
    }
  };
  for (int i = 0; i < 3; ++i) interval();
  members.back().leave(*this);
  members.pop_back();
  CHECK(state() == "consumer Assigning");
  interval();
  interval();
  CHECK(state() == "consumer Stable");
}

TEST_CASE_METHOD(Rig,
                 "consumer: members that join a large group at once share one assignment, and are "
                 "asked back for it") {
  add_partitions("t", 2996);
  Consumer a("a");
  a.beat(*this);
  beat(Consumer("b").request);
  const auto response = beat(Consumer("c").request);
  CHECK(response.member_epoch == 1);
  CHECK(response.heartbeat_interval_ms < 100);
  pass(response.heartbeat_interval_ms * 1ms);
  a.beat(*this);
  a.beat(*this);
  CHECK(a.request.member_epoch == 2);
  CHECK(a.owned().size() == 1000);
}

TEST_CASE_METHOD(
    Rig, "migration: a live group changes its protocol and back, and generations only grow") {
  const auto [a, b] = classic_pair();
  leave(b);
  join(join_request(a));
  sync(a, 3, {{a, {0, 1, 2, 3}}});
  Consumer modern("m");
  modern.beat(*this);
  CHECK(modern.owned().empty());
  CHECK(joined(join(join_request("forged"))).error_code == ErrorCode::unknown_member_id);
  CHECK(heartbeat(a, 3) == ErrorCode::rebalance_in_progress);
  CHECK(joined(join(join_request(a, {}, {"t"}, {0, 1, 2, 3}))).generation_id == 3);
  CHECK(share(sync(a, 3)) == std::vector{0, 1});
  CHECK(joined(join(join_request(a, {}, {"t"}, {0, 1}))).generation_id == 4);
  modern.beat(*this);
  CHECK(state() == "consumer Stable");
  modern.leave(*this);
  fail_over();
  CHECK(heartbeat(a, 4) == ErrorCode::rebalance_in_progress);
  CHECK(joined(join(join_request(a))).leader == a);
  leave(a);
  modern.beat(*this);
  CHECK(modern.request.member_epoch == 7);
}

TEST_CASE_METHOD(Rig, "migration: partitions that a cooperative member is giving up stay its own") {
  const std::string a = joined(join(join_request("", {}, {"t"}, {0, 1, 2, 3}))).member_id;
  sync(a, 1, {{a, {0, 1}}});
  Consumer modern("m");
  CHECK(modern.beat(*this) == ErrorCode::none);
  CHECK(modern.owned().empty());
}

TEST_CASE_METHOD(Rig, "migration: a member for whom there is no room does not disturb the group") {
  classic_pair();
  const std::string before = state();
  config.group_consumer_max_size = 2;
  CHECK(Consumer("m").beat(*this) == ErrorCode::group_max_size_reached);
  CHECK(state() == before);
  config.group_consumer_max_size = 1;
  CHECK(Consumer("m").beat(*this) == ErrorCode::group_id_not_found);
}

TEST_CASE_METHOD(Rig, "migration: the policy can forbid each direction") {
  classic_pair();
  Consumer modern("m");
  config.group_consumer_migration_policy = "downgrade";
  CHECK(modern.beat(*this) == ErrorCode::group_id_not_found);
  config.group_consumer_migration_policy = "upgrade";
  modern.beat(*this);
  modern.leave(*this);
  CHECK(state() == "consumer Assigning");
}

TEST_CASE_METHOD(Rig, "migration: a member that changes its protocol need not send a SyncGroup") {
  Consumer first("m");
  first.request.rebalance_timeout_ms = 60'000;
  REQUIRE(first.beat(*this) == ErrorCode::none);
  const protocol::JoinGroupResponse classic = joined(join());
  REQUIRE(classic.error_code == ErrorCode::none);
  const Beat modern{"g", classic.member_id, classic.generation_id, {}, {}, -1, {}, {}, {}, {}};
  REQUIRE(beat(modern).error_code == ErrorCode::none);
  pass(21s);
  CHECK(beat(modern).error_code == ErrorCode::none);
}

TEST_CASE_METHOD(Rig, "migration: a classic member cannot sync with another protocol") {
  const std::string a = classic_pair().first;
  REQUIRE(Consumer("m").beat(*this) == ErrorCode::none);
  const auto sync_as = [&](const char* type, const char* name) {
    const RequestId id = machine->deferred().open();
    step([&](Step& taken) { machine->sync(taken, {"g", 2, a, {}, type, name, {}}, id); });
    return synced(id).error_code;
  };
  CHECK(sync_as("connect", "range") == ErrorCode::inconsistent_group_protocol);
  CHECK(sync_as("consumer", "other") == ErrorCode::inconsistent_group_protocol);
  CHECK(sync_as("consumer", "range") == ErrorCode::rebalance_in_progress);
}

TEST_CASE_METHOD(Rig, "migration: assignor data or a lack of memory keeps a group classic") {
  add_partitions("t", 996);
  const std::string a = joined(join()).member_id;
  protocol::ConsumerProtocolAssignment assignment{3, {{"t", {}}}, Blob()};
  for (int i = 0; i < 1000; ++i) assignment.assigned_partitions[0].partitions.push_back(i);
  bool converts = false;
  SECTION("neither") { converts = true; }
  SECTION("assignor data") { assignment.user_data = Blob{1}; }
  SECTION("memory") { memory.bytes_max = 100'000; }
  const protocol::SyncGroupRequest request{
      "g", 1, a, {}, {}, {}, {{a, protocol::encode_assignment(assignment)}}};
  step([&](Step& taken) { machine->sync(taken, request, machine->deferred().open()); });
  CHECK(Consumer("m").beat(*this) == (converts ? ErrorCode::none : ErrorCode::group_id_not_found));
  CHECK((state() == "classic Stable") == !converts);
}

}  // namespace faultline::group
