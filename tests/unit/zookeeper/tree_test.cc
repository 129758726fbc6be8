// Tests individual rules of the tree with examples: paths, the order of a session's requests,
// access control, znodes that the leader deletes, and watches.
#include "rig.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/tree/reads.h"
#include "zookeeper/tree/watches.h"

namespace faultline::zookeeper {
namespace {

using Watchers = std::vector<Watcher>;

Watchers fire(WatchTable& table, EventType type, const std::string& path) {
  Watchers watchers;
  for (const Firing::Receiver& receiver : table.fire({{type, path, nullptr}}).receivers)
    watchers.push_back(receiver.watcher);
  return watchers;
}

TEST_CASE(
    "a path is absolute, has no empty or relative part, and is UTF-8 without the forbidden "
    "characters") {
  for (const char* path :
       {"/", "/a", "/a/b", "/.a", "/...", "/a b", "/\u00a0", "/\ud7ff", "/\uf900", "/\uffef"}) {
    CAPTURE(path);
    CHECK(is_valid_path(path));
  }
  for (const char* path : {"",
                           "a",
                           "a/b",
                           "//",
                           "/a/",
                           "/a//b",
                           "/.",
                           "/a/../b",
                           "/\x1f",
                           "/\x7f",
                           "/\xc2\x9f",
                           "/\ue000",
                           "/\uf8ff",
                           "/\ufff0",
                           "/\U0001f600",
                           "/\xc3",
                           "/\x80",
                           "/\xc0\xaf",
                           "/\xe0\x80\xaf",
                           "/\xed\xa0\x80"}) {
    CAPTURE(path);
    CHECK_FALSE(is_valid_path(path));
  }
  CHECK_FALSE(is_valid_path(std::string_view("/a\0b", 4)));
}

TEST_CASE(
    "only a sequential create may end in a slash, and the system's znodes cannot be deleted") {
  Rig rig;
  const SessionId session = rig.open();
  CHECK(rig.write(session, create("/a")) == ErrorCode::ok);
  CHECK(rig.write(session, create("/a/")) == ErrorCode::bad_arguments);
  CHECK(rig.write(session, create("/a/", CreateMode::persistent_sequential)) == ErrorCode::ok);
  CHECK(rig.has("/a/0000000000"));
  for (const std::string_view path : {root_path, system_path, config_path, quota_path})
    CHECK(rig.write(session, erase(std::string(path))) == ErrorCode::bad_arguments);
}

TEST_CASE("a request that overtakes an earlier one is ignored until its turn") {
  Rig rig;
  const SessionId session = rig.open();
  const Command first = rig.command(session, {.operation = create("/a")});
  Command second = rig.command(session, {.operation = create("/a/b")});
  ++second.sequence;
  CHECK(rig.apply(second).is_ignored);
  CHECK(rig.apply(first).reply.path == "/a");
  CHECK(rig.apply(second).reply.path == "/a/b");
}

TEST_CASE("a resumed session ignores what was decided for its former connection") {
  Rig rig;
  const SessionId session = rig.open();
  const Command late_write = rig.command(session, {.operation = create("/a")});
  const Command resume{.kind = Command::Kind::resume, .session = session, .timeout_ms = 4000};
  CHECK_FALSE(rig.apply(resume).is_ignored);
  CHECK(rig.apply(resume).is_ignored);
  CHECK(rig.apply(late_write).is_ignored);
  CHECK(rig.apply({.kind = Command::Kind::expire, .session = session}).is_ignored);
  CHECK(rig.write(session, create("/a")) == ErrorCode::ok);
}

TEST_CASE("the scheme auth gives a znode to the identities of its creator") {
  Rig rig;
  const SessionId session = rig.open();
  const Operation create_own =
      create("/a", CreateMode::persistent, {{permission::all, {"auth", ""}}});
  CHECK(rig.write(session, create_own) == ErrorCode::invalid_acl);
  rig.identities = {digest_identity("alice:secret")};
  CHECK(rig.write(session, create_own) == ErrorCode::ok);
  CHECK(rig.write(session, set("/a", "mine")) == ErrorCode::ok);

  rig.identities = {digest_identity("alice:guess")};
  const Request get{.operation = {.code = OpCode::get_data, .path = "/a"}};
  CHECK(rig.write(session, set("/a", "stolen")) == ErrorCode::no_auth);
  CHECK(rig.write(session, create("/a/b")) == ErrorCode::no_auth);
  AccessCheck access(rig.identities);
  CHECK(begin_read(rig.state.tree, get, session, access).error == ErrorCode::no_auth);
  rig.identities.push_back(super_user());
  CHECK(begin_read(rig.state.tree, get, session, access).error == ErrorCode::ok);
}

TEST_CASE("a container is deleted after its last child, and a TTL znode after its time") {
  Rig rig;
  const SessionId session = rig.open();
  const auto is_reaped = [&](const std::string& path, std::int64_t later_ms) {
    rig.apply({.kind = Command::Kind::reap, .time_ms = rig.time_ms + later_ms, .text = path});
    return !rig.has(path);
  };
  REQUIRE(rig.write(session, {.code = OpCode::create_container,
                              .path = "/c",
                              .acl = open_acl(),
                              .mode = CreateMode::container}) == ErrorCode::ok);
  CHECK_FALSE(is_reaped("/c", 0));
  REQUIRE(rig.write(session, {.code = OpCode::create_ttl,
                              .path = "/c/t",
                              .acl = open_acl(),
                              .mode = CreateMode::ttl,
                              .ttl_ms = 100}) == ErrorCode::ok);
  CHECK_FALSE(is_reaped("/c", 0));
  CHECK_FALSE(is_reaped("/c/t", 99));
  CHECK(is_reaped("/c/t", 101));
  CHECK(is_reaped("/c", 101));
}

TEST_CASE("a data watch and a child watch fire once, each for its own events") {
  WatchTable table(1 << 20);
  table.add(1, "/a", watch::data);
  table.add(1, "/a", watch::data);
  table.add(2, "/a", watch::children);
  CHECK(fire(table, EventType::created, "/a/b").empty());
  CHECK(fire(table, EventType::data_changed, "/a") == Watchers{1});
  CHECK(fire(table, EventType::data_changed, "/a").empty());
  CHECK(fire(table, EventType::children_changed, "/a") == Watchers{2});
  CHECK(fire(table, EventType::deleted, "/a").empty());
  CHECK(table.path_count() == 0);
}

TEST_CASE("a watcher with several watches gets one event, and keeps the persistent ones") {
  WatchTable table(1 << 20);
  for (const WatchKinds kind : {watch::data, watch::children, watch::persistent})
    table.add(1, "/a/b", kind);
  table.add(1, "/a", watch::recursive);
  CHECK(fire(table, EventType::deleted, "/a/b") == Watchers{1});
  CHECK_FALSE(table.has(1, "/a/b", watch::data | watch::children));
  CHECK(fire(table, EventType::children_changed, "/a/b") == Watchers{1});
  CHECK(fire(table, EventType::created, "/a/c/d") == Watchers{1});
  CHECK(fire(table, EventType::children_changed, "/a").empty());
  CHECK(fire(table, EventType::created, "/ab").empty());
  table.remove_all(1);
  CHECK(fire(table, EventType::created, "/a/b").empty());
  CHECK(table.size() == 0);
}

TEST_CASE(
    "the watchers of a path share one list of a transaction's changes, and each gets a change "
    "once") {
  WatchTable table(1 << 20);
  for (const Watcher watcher : Watchers{1, 2, 3}) table.add(watcher, "/", watch::recursive);
  table.add(2, "/a", watch::persistent);
  table.add(4, "/a", watch::data);
  const Change set_a{EventType::data_changed, "/a", nullptr};
  const Firing firing = table.fire({{EventType::created, "/b", nullptr},
                                    set_a,
                                    {EventType::children_changed, "/a", nullptr},
                                    set_a});

  std::map<Watcher, Indexes> changes;
  for (const Firing::Receiver& receiver : firing.receivers)
    changes[receiver.watcher] = changes_in(firing.lists, receiver.lists);
  CHECK(firing.lists.size() == 3);
  CHECK(changes ==
        std::map<Watcher, Indexes>{{1, {0, 1, 3}}, {2, {0, 1, 2, 3}}, {3, {0, 1, 3}}, {4, {1}}});
}

TEST_CASE("the watches of a removed watcher are swept in steps, and their memory is free again") {
  WatchTable table(3'000'000);
  const auto fill = [&](Watcher watcher) {
    int added = 0;
    while (table.add(watcher, "/" + std::to_string(added),
                     added % 2 == 0 ? watch::data : watch::recursive))
      ++added;
    return added;
  };
  table.add(1, "/0", watch::data);
  const int added = fill(2);
  table.remove_all(2);
  CHECK(fire(table, EventType::created, "/2").empty());

  int steps = 1;
  while (table.sweep()) ++steps;
  CHECK(steps > 1);
  CHECK(table.path_count() == 1);
  CHECK(table.has(1, "/0", watch::data));
  CHECK(fill(3) == added);
}

TEST_CASE("a watcher that has reached its share of the memory leaves some for others") {
  WatchTable table(10'000);
  int added = 0;
  while (added < 1000 && table.add(1, "/" + std::to_string(added), watch::data)) ++added;
  CHECK(added < 1000);
  CHECK(table.add(2, "/a", watch::data));
}

TEST_CASE("a restored watch fires for a change after the last zxid that its client has seen") {
  const Znode node{.mzxid = 5, .pzxid = 7};
  CHECK(missed_event(Restored::data, &node, 4) == EventType::data_changed);
  CHECK_FALSE(missed_event(Restored::data, &node, 5));
  CHECK(missed_event(Restored::children, &node, 6) == EventType::children_changed);
  CHECK_FALSE(missed_event(Restored::children, &node, 7));
  CHECK(missed_event(Restored::data, nullptr, 9) == EventType::deleted);
  CHECK(missed_event(Restored::exist, &node, 9) == EventType::created);
  CHECK_FALSE(missed_event(Restored::exist, nullptr, 0));
}

}  // namespace
}  // namespace faultline::zookeeper
