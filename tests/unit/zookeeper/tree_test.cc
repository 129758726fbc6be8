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

TEST_CASE("each operation needs its own permission, and no other") {
  using enum OpCode;
  const std::pair<Operation, std::int32_t> needs[] = {
      {{.code = exists, .path = "/a"}, permission::read},
      {{.code = get_data, .path = "/a"}, permission::read},
      {{.code = get_children, .path = "/a"}, permission::read},
      {{.code = get_children2, .path = "/a"}, permission::read},
      {{.code = get_all_children_number, .path = "/a"}, permission::read},
      {{.code = get_acl, .path = "/a"}, permission::read | permission::admin},
      {{.code = set_acl, .path = "/a", .acl = open_acl()}, permission::admin},
      {set("/a", "x"), permission::write},
      {zookeeper::create("/a/c"), permission::create},
      {erase("/a/b"), permission::remove}};
  for (const auto& [operation, needed] : needs) {
    for (std::int32_t granted = 0; granted <= permission::all; ++granted) {
      CAPTURE(name_of(operation.code), granted);
      Rig rig;
      const SessionId session = rig.open();
      rig.send(session, zookeeper::multi({zookeeper::create("/a"), zookeeper::create("/a/b")}));
      rig.write(session, {.code = set_acl, .path = "/a", .acl = {{granted, {"world", "anyone"}}}});
      AccessCheck access(rig.identities);
      const ErrorCode answer =
          (needed & permission::read) != 0
              ? begin_read(rig.state.tree, {.operation = operation}, session, access).error
              : rig.write(session, operation);
      REQUIRE(answer == ((granted & needed) != 0 ? ErrorCode::ok : ErrorCode::no_auth));
    }
  }
}

TEST_CASE("an operation in a multi is answered as it would be alone") {
  Operation with_stat = create("/b");
  with_stat.code = OpCode::create2;
  for (const Operation& operation : {create("/b"), with_stat, set("/a", "x"), erase("/a"),
                                     create("/s-", CreateMode::persistent_sequential)}) {
    const auto reply_to = [](const Request& request) {
      Rig rig;
      const SessionId session = rig.open();
      rig.write(session, create("/a"));
      return rig.send(session, request).reply;
    };
    const Reply alone = reply_to({.operation = operation});
    const Reply part = reply_to(multi({operation})).multi.at(0);
    CHECK(part.code == alone.code);
    CHECK(part.path == alone.path);
    CHECK(part.stat == alone.stat);
  }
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

TEST_CASE("a version skips -1, with which a conditional write would always succeed") {
  Rig rig;
  const SessionId session = rig.open();
  REQUIRE(rig.write(session, create("/a")) == ErrorCode::ok);
  Znode old = *rig.state.tree.find("/a");
  old.version = old.aversion = -2;
  rig.state.tree.exchange("/a", old);

  REQUIRE(rig.write(session, set("/a", "x")) == ErrorCode::ok);
  REQUIRE(rig.write(session, {.code = OpCode::set_acl, .path = "/a", .acl = open_acl()}) ==
          ErrorCode::ok);
  CHECK(rig.state.tree.find("/a")->version == 0);
  CHECK(rig.state.tree.find("/a")->aversion == 0);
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

TEST_CASE("a snapshot of an impossible state or of a newer version is refused") {
  const auto check_refused = [](const std::string& bytes, std::string_view why) {
    CAPTURE(why);
    const Result<State> state = decode_snapshot(Slice::copy_of(bytes));
    REQUIRE_FALSE(state);
    CHECK(state.error() == Errc::corrupt);
    CHECK(state.error().detail.find(why) != std::string::npos);
  };
  Rig rig;
  std::string newer = rig.snapshot();
  ++newer[newer.size() - 13];  // The version precedes the zxid and the number of sessions.
  check_refused(newer, "newer version");

  const SessionId session = rig.open();
  for (const char* path : {"/one", "/two"}) rig.write(session, create(path));
  const std::string valid = rig.snapshot();
  CHECK(decode_snapshot(Slice::copy_of(valid)));
  const auto renamed = [&](std::string_view from, std::string_view to) {
    return std::string(valid).replace(valid.find(from), from.size(), to);
  };
  check_refused(renamed("/two", "/tw/"), "a path is not valid");
  check_refused(renamed("/two", "/one"), "twice");
  check_refused(renamed("/two", "/t/o"), "does not count its children");
  check_refused(renamed("/quota", "/quote"), "not persistent");
  check_refused(valid + "x", "its end");
  rig.state.zxid = INT64_MAX;
  check_refused(rig.snapshot(), "its end");
  for (const auto& invalid :
       std::map<SessionId, Session>{{0, {}}, {1, {.epoch = -1}}, {2, {.sequence = INT64_MAX}}}) {
    rig.state.sessions = {invalid};
    check_refused(rig.snapshot(), "a session");
  }
}

TEST_CASE("a logged request must be a write, and a multiRead holds only reads") {
  Rig rig;
  Command command = rig.command(rig.open(), {.operation = {OpCode::get_data, "/"}});
  const std::string before = rig.snapshot();
  CHECK(rig.state.apply(command).error() == Errc::invalid_argument);
  command.request = to_jute(Request{.operation = create("/a")}).part(0, 10);
  CHECK(rig.state.apply(command).error() == Errc::invalid_argument);
  CHECK(rig.snapshot() == before);

  AccessCheck access(rig.identities);
  Request read{.operation = {OpCode::multi_read}, .multi = {{OpCode::get_data, "/"}}};
  CHECK(begin_read(rig.state.tree, read, 1, access).error == ErrorCode::ok);
  read.multi.push_back(erase("/"));
  CHECK(begin_read(rig.state.tree, read, 1, access).error == ErrorCode::marshalling_error);
}

TEST_CASE("an ACL and a list of ephemeral znodes are limited in size") {
  Acl acl;
  while (acl.size() < 999)
    acl.push_back({permission::read, {"digest", std::to_string(acl.size()) + ":x"}});
  acl.push_back({permission::read, {"auth", ""}});
  CHECK(resolve_acl(acl, {digest_identity("a:a")}));
  CHECK_FALSE(resolve_acl(acl, {digest_identity("a:a"), digest_identity("b:b")}));

  Rig rig;
  DataTree& tree = rig.state.tree;
  Znode node = *tree.find(quota_path);
  node.owner = 1;
  for (int i = 0; i < 128; ++i)
    tree.exchange("/" + std::to_string(i) + std::string(1 << 20, 'x'), node);
  AccessCheck access(rig.identities);
  const Request list{.operation = {OpCode::get_ephemerals, "/"}};
  CHECK(begin_read(tree, list, 1, access).error == ErrorCode::quota_exceeded);
  CHECK(begin_read(tree, list, 2, access).error == ErrorCode::ok);
}

TEST_CASE("the members change only in an ensemble, and only to a valid and different list") {
  Rig rig{.identities = {super_user()}};
  const auto join = [&](const char* line) {
    return rig.send(rig.open(), {.operation = {OpCode::reconfig}, .reconfig = {line}}).reply.error;
  };
  CHECK(join("server.3=c:1:2") == ErrorCode::unimplemented);
  const Command configure{.kind = Command::Kind::configure,
                          .text = "server.1=a:1:2,\nserver.2=b:1:2"};
  CHECK_FALSE(rig.apply(configure).is_ignored);
  CHECK(rig.apply(configure).is_ignored);
  CHECK(join("server.3=2888") == ErrorCode::bad_arguments);
  CHECK(join("server.3=c:1:2") == ErrorCode::ok);
}

}  // namespace
}  // namespace faultline::zookeeper
