// Tests the mechanisms that keep a large request from blocking a server: indexed ACLs, reads that
// pause, and cost estimates for writes.
#include <algorithm>
#include <set>

#include "base/random.h"
#include "rig.h"
#include "zookeeper/server/session_timers.h"
#include "zookeeper/server/write_cost.h"
#include "zookeeper/tree/reads.h"

namespace faultline::zookeeper {
namespace {

bool permits_without_index(const Acl& acl, const Identities& identities, std::int32_t permissions) {
  for (const auto& [granted, id] : acl) {
    if ((granted & permissions) == 0) continue;
    if (id.scheme == "world") return true;
    for (const Id& identity : identities) {
      if (identity.scheme != id.scheme) continue;
      if (id.scheme == "ip" ? parse_subnet(id.id)->contains(*parse_subnet(identity.id))
                            : id == identity)
        return true;
    }
  }
  return false;
}

TEST_CASE("an indexed ACL gives the same decisions as comparing each entry with each identity") {
  const Identities ids{{"digest", "a:1"},  {"digest", "a:2"},     {"digest", "bob:1"},
                       {"x509", "a:1"},    {"x509", "CN=a"},      {"ip", "10.0.0.1"},
                       {"ip", "fd00::1"},  {"ip", "10.0.0.0/31"}, {"ip", "fd00::/65"},
                       {"world", "anyone"}};
  constexpr std::size_t identity_count = 7;
  RandomStream random(1);
  for (int round = 0; round < 2000; ++round) {
    Acl acl(1 + random.below(6));
    for (AclEntry& entry : acl)
      entry = {static_cast<std::int32_t>(random.below(8)), ids[random.below(ids.size())]};
    const StoredAcl stored(acl);
    Identities identities;
    AccessCheck access(identities);
    for (; identities.size() < 5; identities.push_back(ids[random.below(identity_count)])) {
      for (const std::int32_t wanted : {1, 2, 4, 5})
        REQUIRE(access.permits(stored, wanted) == permits_without_index(acl, identities, wanted));
    }
  }
}

TEST_CASE("a read that pauses sees the tree as of its start, even when reads are nested") {
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed);
    Rig rig;
    const SessionId session = rig.open();
    AccessCheck access(rig.identities);
    std::set<std::string> names;
    rig.write(session, create("/p"));
    const auto change = [&] {
      for (int i = 0; i < 60; ++i) {
        const std::string name = std::string(400, 'n') + std::to_string(random.below(200));
        const Operation operation =
            names.contains(name) ? erase("/p/" + name) : create("/p/" + name);
        if (i % 4 == 0) {
          rig.send(session, multi({operation, erase("/missing")}));
        } else if (rig.write(session, operation) == ErrorCode::ok && !names.insert(name).second) {
          names.erase(name);
        }
      }
    };
    int pauses = 0;
    const auto check_read = [&](OpCode code, const ReadPause& pause) {
      const std::vector<std::string> expected(names.begin(), names.end());
      const Operation list{.code = OpCode::get_children, .path = "/p"};
      const Request request{.operation = {.code = code, .path = "/p"}, .multi = {list, list}};
      Reply reply = begin_read(rig.state.tree, request, session, access);
      finish_read(rig.state.tree, request, reply, [&] {
        ++pauses;
        pause();
      });
      if (code == OpCode::get_children) CHECK(reply.names == expected);
      if (code == OpCode::get_all_children_number) CHECK(reply.count == std::ssize(expected));
      for (const Reply& part : reply.multi) CHECK(part.names == expected);
    };

    for (int i = 0; i < 5; ++i) change();
    for (const OpCode code :
         {OpCode::get_children, OpCode::get_all_children_number, OpCode::multi_read}) {
      check_read(code, [&] {
        change();
        check_read(OpCode::get_children, change);
      });
    }
    CHECK(pauses > 10);
  }
}

TEST_CASE(
    "a session counts the bytes of its ephemeral znodes, and a write counts the bytes that it may "
    "add") {
  Rig rig;
  const SessionId session = rig.open();
  const Request request = multi({create("/a", CreateMode::ephemeral),
                                 create("/b", CreateMode::ephemeral_sequential), create("/c")});
  rig.send(session, request);
  CHECK(rig.state.tree.ephemeral_bytes_of(session) == cost_of(request, 0, {}, 0).ephemeral_bytes);
  rig.write(session, erase("/b0000000001"));
  CHECK(rig.state.tree.ephemeral_bytes_of(session) == ephemeral_bytes("/a"));
  rig.send(session, {.operation = {.code = OpCode::close}});
  CHECK(rig.state.tree.ephemeral_bytes_of(session) == 0);
}

TEST_CASE(
    "a small request is costly if it expands to many entries of ACLs, or ends a large session") {
  const Identities identities(50, digest_identity("alice:secret"));
  const Request close{.operation = {.code = OpCode::close}};
  const Request expanding{.operation = create("/a", CreateMode::persistent,
                                              Acl(1000, {permission::all, {"auth", ""}}))};
  CHECK(cost_of({.operation = set("/a", "")}, 1 << 20, identities, 4 << 20).time <
        costly_write_min);
  CHECK(cost_of(close, 8, identities, 1000).time < costly_write_min);
  CHECK(cost_of(close, 8, identities, 4 << 20).time > costly_write_min);
  CHECK(cost_of(expanding, 16'000, identities, 0).time > costly_write_min);
}

TEST_CASE("a silent session that does not fit into a round expires in the next one") {
  const std::map<SessionId, Session> sessions{{1, {.timeout_ms = 1000}}, {2, {.timeout_ms = 1000}}};
  SessionTimers timers(Time(), 1h);
  CHECK(timers.take_expired(sessions, Time()).empty());
  CHECK(timers.take_expired(sessions, Time(1s), [](SessionId id) { return id == 1; }) ==
        std::vector<SessionId>{1});
  CHECK(timers.take_expired(sessions, Time(1001ms)) == std::vector<SessionId>{2});
}

}  // namespace
}  // namespace faultline::zookeeper
