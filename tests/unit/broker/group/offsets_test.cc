// Tests committed offsets: commits, transactions, deletion, expiry, memory use and records.

#include "rig.h"

namespace faultline::group {

TEST_CASE_METHOD(Rig, "offsets: a bad commit gets the error of its field and makes no group") {
  CHECK(commit({}, 1, {"none", 0}) == ErrorCode::unknown_topic_or_partition);
  CHECK(commit({}, 1, {"t", 4}) == ErrorCode::unknown_topic_or_partition);
  CHECK(commit({.metadata = std::string(4097, 'x')}) == ErrorCode::offset_metadata_too_large);
  CHECK(commit({"a", 1}) == ErrorCode::group_id_not_found);
  CHECK(offset() == -1);
  CHECK(state() == "none");
}

TEST_CASE_METHOD(
    Rig, "offsets: those of a transaction count from its commit, unless a later record has come") {
  commit({}, 1);
  commit({.producer_id = 7}, 2);
  fail_over();
  CHECK(offset() == 1);
  CHECK(offset({"t", 0}, true) == unstable);
  std::int64_t expected = 3;
  SECTION("alone") { expected = 2; }
  SECTION("aborted") {
    end_transaction(7, false);
    expected = 1;
  }
  SECTION("a plain commit") { commit({}, 3); }
  SECTION("another transaction") {
    commit({.producer_id = 8}, 3);
    end_transaction(8, true);
  }
  SECTION("a deletion") {
    delete_group();
    expected = -1;
  }
  end_transaction(7, true);
  CHECK(offset({"t", 0}, true) == expected);
}

TEST_CASE_METHOD(
    Rig, "offsets: a topic that is created again does not inherit them, also across a failover") {
  commit({}, 5);
  delete_topic("t");
  add_partitions("t", 4);
  if (GENERATE(false, true)) fail_over();
  CHECK(offset() == -1);
  commit({}, 6, {"t", 1});
  pass(1ms);
  CHECK(machine->durable_state().size() == 1);
  CHECK(offset({"t", 1}) == 6);
}

TEST_CASE_METHOD(Rig,
                 "offsets: they expire when no member subscribes, counted from when a classic "
                 "group became empty") {
  config.offsets_retention_minutes = 30;
  add_partitions("u", 1);
  const auto [a, b] = classic_pair();
  commit({a, 2});
  commit({a, 2}, 1, {"u", 0});
  for (int i = 0; i < 300; ++i, pass(9s)) {
    heartbeat(a, 2);
    heartbeat(b, 2);
  }
  CHECK(offset({"u", 0}) == -1);
  pass(29min);
  CHECK(offset() == 1);
  commit({.producer_id = 7});
  pass(1h);
  CHECK(offset() == 1);
  end_transaction(7, false);
  pass(10min);
  CHECK(state() == "none");
}

TEST_CASE_METHOD(Rig, "offsets: an admin deletes only what no member uses") {
  CHECK(delete_group() == ErrorCode::group_id_not_found);
  commit({});
  if (GENERATE(false, true)) {
    Consumer a("a");
    a.beat(*this);
    CHECK(delete_offset({"t", 0}) == ErrorCode::group_subscribed_to_topic);
    CHECK(delete_group() == ErrorCode::non_empty_group);
    a.leave(*this);
  }
  CHECK(delete_offset({"t", 0}) == ErrorCode::none);
  CHECK(offset() == -1);
  CHECK(delete_group() == ErrorCode::none);
  CHECK(memory.bytes_used == 0);
}

TEST_CASE_METHOD(Rig, "offsets: a small commit cannot write a long group id a thousand times") {
  const int count = GENERATE(32, 33);
  add_partitions("wide", count);
  protocol::OffsetCommitRequest request{std::string(32'000, 'g'), -1, "", {}, -1, {{"wide", {}}}};
  for (int index = 0; index < count; ++index)
    request.topics[0].partitions.push_back({index, 1, -1, ""});
  const auto response = step([&](Step& taken) { return machine->commit(taken, request, 9); });
  CHECK(response.topics.at(0).partitions.at(0).error_code ==
        (count == 32 ? ErrorCode::none : ErrorCode::invalid_commit_offset_size));
}

TEST_CASE_METHOD(Rig, "memory: a flood of groups is refused while a group at work still grows") {
  memory.bytes_max = 1 << 20;
  const auto [a, b] = classic_pair();
  ErrorCode last = ErrorCode::none;
  for (int i = 0; i < 3000; ++i) last = commit({.group = "x" + std::to_string(i)});
  CHECK(last == ErrorCode::invalid_commit_offset_size);
  CHECK(commit({a, 2}) == ErrorCode::none);
  CHECK(waits(join()));
  CHECK(memory.bytes_used < memory.bytes_max);
  delete_topic("t");
  pass(11min);
  CHECK(memory.bytes_used == 0);
}

TEST_CASE_METHOD(Rig, "groups: a list is filtered by whole names of states and types in any case") {
  classic_pair();
  commit({.group = "a"});
  commit({.group = "z"});
  const auto count = [&](const Names& states, const Names& types) {
    std::vector<protocol::ListGroupsResponse::Group> listed;
    machine->list({states, types}, listed);
    return listed.size();
  };
  CHECK(count({"odd", "eMPTY"}, {}) == 2);
  CHECK(count({"stable", "Empt", "Emptys"}, {"Classic"}) == 1);
  CHECK(count({}, {"consumer"}) == 0);
}

TEST_CASE_METHOD(
    Rig, "records: an offset has Kafka's key 1 and value 3, and the topic's id beside them") {
  pass(9ms);
  commit({.metadata = "m"}, 5, {"t", 2});
  const auto& [key, value, header] = log.at(0).record;
  CHECK(key == Blob{0, 1, 0, 1, 'g', 0, 1, 't', 0, 0, 0, 2});
  CHECK(*value ==
        Blob{0, 3, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 7, 0, 1, 'm', 0, 0, 0, 0, 0, 0, 0, 9});
  CHECK(as_text(header) == as_text(image.topic("t")->id.bytes));
}

TEST_CASE_METHOD(Rig, "records: a load deletes those whose group is gone") {
  log.push_back({encode({{"g", RecordType::current, "a"}, CurrentValue()})});
  machine = std::make_unique<GroupMachine>(config, memory);
  machine->replay({log[0].record.key, log[0].record.value}).value();
  fail_over();
  CHECK(machine->durable_state().empty());
}

TEST_CASE("offsets: they go with a deleted topic, and stay if the metadata merely lack the topic") {
  Rig rig;
  REQUIRE(rig.commit({}, 7) == ErrorCode::none);
  const metadata::ClusterImage with_topic = rig.image;
  const bool is_deleted = GENERATE(false, true);
  // The metadata come from an old backup, or from a snapshot that follows the deletion.
  rig.image = {};
  if (is_deleted) rig.image.note_deletions_since(with_topic);
  rig.fail_over();
  rig.pass(1s);
  CHECK(rig.offset() == -1);

  rig.image = with_topic;
  rig.fail_over();
  CHECK(rig.offset() == (is_deleted ? -1 : 7));
}

TEST_CASE("records: a truncated key or value and an unknown version are refused") {
  for (const Record& record : {Record{{"g", RecordType::offset, "t", 2}, OffsetValue()},
                               Record{{"g", RecordType::member, "m"}, MemberValue()},
                               Record{{"g", RecordType::group_epoch}, GroupEpochValue()}}) {
    const auto [key, value, header] = encode(record);
    CHECK(to_string(decode({key, value}).value()) == to_string(record));
    CHECK(to_string(decode({key, std::nullopt}).value()).ends_with(": null"));
    for (std::size_t size = 0; size < key.size(); ++size)
      CHECK(!decode({Bytes(key).first(size), value}));
    for (std::size_t size = 0; size < value->size(); ++size)
      CHECK(!decode({key, Bytes(*value).first(size)}));
    for (const Blob& version : {Blob{0, 5}, Blob{0xff, 0xff}})
      CHECK(decode({key, version}).error() == Errc::unsupported);
  }
}

TEST_CASE_METHOD(Rig, "records: a load deletes those whose member or pattern is gone") {
  Consumer("a").beat(*this);
  const Names before = checked_replay()->durable_state();
  load_with({{{"g", RecordType::current, "gone"}, CurrentValue()},
             {{"g", RecordType::pattern, "gone.*"}, PatternValue{{"t"}}}});
  CHECK(checked_replay()->durable_state() == before);
}

TEST_CASE_METHOD(Rig, "records: a classic member that is listed twice is loaded once") {
  const ClassicMemberValue member{"a", {}, "client", "host", 20'000, 10'000, {}, {}};
  load_with({{{"g", RecordType::classic_group},
              ClassicValue{"consumer", 1, "range", "a", 0, {member, member}}}});
  CHECK(joined(join(join_request("a"))).members.size() == 1);
  CHECK(waits(join()));
}

TEST_CASE_METHOD(Rig, "offsets: none expire while the members are not consumers") {
  config.offsets_retention_minutes = 1;
  auto request = join_request("", {}, {"other"});
  request.protocol_type = GENERATE("consumer", "connect");
  const std::string id = joined(join(request)).member_id;
  sync(id, 1);
  REQUIRE(commit({id, 1}) == ErrorCode::none);
  for (int i = 0; i < 100; ++i, pass(9s)) heartbeat(id, 1);
  CHECK(offset() == (request.protocol_type == "consumer" ? -1 : 1));
}

}  // namespace faultline::group
