// Tests each request of the classic group protocol.

#include "rig.h"

namespace faultline::group {

TEST_CASE_METHOD(Rig,
                 "classic: a member gets its id first, and an id that is not used is forgotten") {
  const auto first = joined(join(join_request(), 4));
  CHECK(first.error_code == ErrorCode::member_id_required);
  pass(11s);
  CHECK(memory.bytes_used == 0);
  CHECK(joined(join(join_request(first.member_id), 4)).error_code == ErrorCode::unknown_member_id);
  const std::string id = joined(join(join_request(), 4)).member_id;
  CHECK(joined(join(join_request(id), 4)).leader == id);
}

TEST_CASE_METHOD(
    Rig,
    "classic: the first rebalance waits while members arrive, and followers wait for the leader") {
  config.group_initial_rebalance_delay_ms = 3000;
  const RequestId a = join();
  pass(2s);
  const RequestId b = join();
  pass(2s);
  CHECK(waits(a));
  pass(2s);
  CHECK(joined(a).members.size() == 2);
  CHECK(joined(b).members.empty());
  const RequestId follower = sync(joined(b).member_id, 1);
  CHECK(waits(follower));
  sync(joined(a).member_id, 1, {{joined(b).member_id, {3}}});
  CHECK(share(follower) == std::vector{3});
}

TEST_CASE_METHOD(
    Rig,
    "classic: wrong protocols, forged ids and generations from the future do not disturb a group") {
  const auto [a, b] = classic_pair();
  const auto rejection = [&](auto change) {
    auto request = join_request();
    change(request);
    return joined(join(request)).error_code;
  };
  CHECK(rejection([](auto& r) { r.protocol_type = "connect"; }) ==
        ErrorCode::inconsistent_group_protocol);
  CHECK(rejection([](auto& r) { r.protocols[0].name = "other"; }) ==
        ErrorCode::inconsistent_group_protocol);
  CHECK(rejection([](auto& r) { r.protocols.clear(); }) == ErrorCode::inconsistent_group_protocol);
  CHECK(rejection([](auto& r) { r.session_timeout_ms = 5; }) == ErrorCode::invalid_session_timeout);
  CHECK(rejection([](auto& r) { r.member_id = "forged"; }) == ErrorCode::unknown_member_id);
  CHECK(rejection([](auto& r) { r.protocols[0].metadata.resize(group_bytes_max / 2); }) ==
        ErrorCode::group_max_size_reached);
  config.group_max_size = 2;
  CHECK(joined(join()).error_code == ErrorCode::group_max_size_reached);
  CHECK(heartbeat(a, 3) == ErrorCode::illegal_generation);
  CHECK(synced(sync(a, 3)).error_code == ErrorCode::illegal_generation);
  CHECK(commit({a, 3}) == ErrorCode::illegal_generation);
  CHECK(commit({}) == ErrorCode::unknown_member_id);
  CHECK(leave("forged") == ErrorCode::unknown_member_id);
  CHECK(heartbeat(b, 2) == ErrorCode::none);
}

TEST_CASE_METHOD(
    Rig, "classic: the leader's join rebalances, and commits pass until the generation ends") {
  const auto [a, b] = classic_pair();
  CHECK(joined(join(join_request(b))).generation_id == 2);
  CHECK(waits(join(join_request(a))));
  CHECK(heartbeat(b, 2) == ErrorCode::rebalance_in_progress);
  CHECK(commit({b, 2}) == ErrorCode::none);
  CHECK(joined(join(join_request(b))).generation_id == 3);
  CHECK(commit({b, 2}) == ErrorCode::illegal_generation);
  CHECK(commit({b, 3}) == ErrorCode::rebalance_in_progress);
}

TEST_CASE_METHOD(Rig,
                 "classic: heartbeats do not save a member that does not join, or does not sync") {
  const auto [a, b] = classic_pair();
  const RequestId rejoin = join(join_request(a));
  for (int i = 0; i < 3; ++i, pass(7s)) CHECK(heartbeat(b, 2) == ErrorCode::rebalance_in_progress);
  CHECK(joined(rejoin).members.size() == 1);
  for (int i = 0; i < 3; ++i, pass(7s)) CHECK(heartbeat(a, 3) == ErrorCode::none);
  CHECK(state() == "classic Empty");
}

TEST_CASE_METHOD(Rig, "classic: a member's session restarts when a rebalance fails its SyncGroup") {
  const auto [a, b] = classic_pair("one", "two");
  join(join_request(a, "one"));
  REQUIRE(joined(join(join_request(b, "two"))).generation_id == 3);
  const RequestId follower = sync(b, 3);
  pass(5s);
  REQUIRE(leave(a, "one") == ErrorCode::none);
  CHECK(synced(follower).error_code == ErrorCode::rebalance_in_progress);
  pass(9s);
  CHECK(state() == "classic PreparingRebalance");
  pass(2s);  // The member is static, so only the end of its session can remove it.
  CHECK(state() == "classic Empty");
}

TEST_CASE_METHOD(Rig,
                 "classic: a new coordinator goes on with the generation, and ends the sessions of "
                 "silent members") {
  const auto [a, b] = classic_pair();
  pass(9s);
  fail_over();
  pass(9s);
  CHECK(share(sync(b, 2)) == std::vector{2, 3});
  pass(2s);
  CHECK(heartbeat(a, 2) == ErrorCode::unknown_member_id);
  CHECK(heartbeat(b, 2) == ErrorCode::rebalance_in_progress);
}

TEST_CASE_METHOD(Rig,
                 "classic: a static member returns without a rebalance unless its topics differ, "
                 "and fences its old self") {
  const auto [a, b] = classic_pair("one", "two");
  CHECK(joined(join(join_request("", "one"), 8)).leader == a);
  const auto back = joined(join(join_request("", "one"), 9));
  CHECK(back.skip_assignment);
  fail_over();
  CHECK(share(sync(back.member_id, 2)) == std::vector{0, 1});
  CHECK(heartbeat(a, 2, "one") == ErrorCode::fenced_instance_id);
  const RequestId other_topics = join(join_request("", "one", {"u"}), 9);
  CHECK(waits(other_topics));
  CHECK(leave("", "two") == ErrorCode::none);
  CHECK(joined(other_topics).generation_id == 3);
}

TEST_CASE_METHOD(Rig,
                 "classic: a static member that returns during a rebalance is not fenced by the "
                 "next coordinator") {
  const auto [a, b] = classic_pair("one", "two");
  join(join_request(a, "one"));
  const auto back = joined(join(join_request("", "two")));
  SECTION("failover") {
    fail_over();
    CHECK(heartbeat(back.member_id, 3, "two") == ErrorCode::illegal_generation);
  }
  SECTION("a second return, before SyncGroup (KAFKA-9801)") {
    CHECK(waits(join(join_request("", "two"))));
  }
  CHECK(state() == "classic PreparingRebalance");
}

TEST_CASE_METHOD(Rig,
                 "classic: members of any protocol type vote among the protocols that all know") {
  config.group_initial_rebalance_delay_ms = 1;
  RequestId last = no_request;
  for (const Names& names : {Names{"a", "b", "c"}, Names{"a", "c", "c", "b"}, Names{"c", "b"}}) {
    protocol::JoinGroupRequest request{"g", 10'000, -1, "", {}, "connect", {}, {}};
    for (const std::string& name : names) request.protocols.push_back({name, {0xff}});
    last = join(request);
  }
  pass(1s);
  CHECK(joined(last).protocol_name == "c");
  CHECK(Consumer("x").beat(*this) == ErrorCode::group_id_not_found);
  CHECK(delete_offset({"t", 0}) == ErrorCode::non_empty_group);
}

TEST_CASE_METHOD(Rig, "classic: a static leader that misses a rebalance stays as a follower") {
  const auto [a, b] = classic_pair("one", "two");
  const RequestId rejoin = join(join_request(b, "two", {"u"}));
  for (int i = 0; i < 3; ++i, pass(7s)) heartbeat(a, 2, "one");
  CHECK(joined(rejoin).leader == b);
  CHECK(joined(rejoin).members.size() == 2);
  pass(4s);  // The rebalance has not renewed the session.
  CHECK(heartbeat(a, 3, "one") == ErrorCode::unknown_member_id);
}

}  // namespace faultline::group
