// Tests each rule of the coordination checker with a small valid history, and with a variant that
// violates the rule.
#include "checkers/coordination/check.h"

#include "catch2.h"
#include "checkers/coordination/rules.h"

namespace faultline::coordination {
namespace {

using Kind = Step::Kind;
using enum EventType;

constexpr SessionId me = 7;
constexpr std::string_view valid = "valid";

/// Builds a history with one transaction per change, starting at zxid 1. A single session connects
/// and then performs `steps`.
History history_of(const std::vector<Change>& changes, const std::vector<Step>& steps = {}) {
  History history;
  for (const Change& change : changes)
    history.transactions.push_back(
        {.zxid = std::ssize(history.transactions) + 1, .changes = {change}});
  SessionHistory& session =
      history.sessions.emplace_back(SessionHistory{.client = "c1", .id = me, .timeout = 3s});
  session.steps.push_back({.kind = Kind::connected, .session = me});
  session.steps.insert(session.steps.end(), steps.begin(), steps.end());
  return history;
}

/// The names of all findings, or `valid`.
std::string verdict(const History& history) {
  std::string names;
  for (const checkers::Finding& finding : check(history))
    names += (names.empty() ? "" : ", ") + finding.anomaly;
  return names.empty() ? std::string(valid) : names;
}
std::string verdict(const std::vector<Change>& changes, const std::vector<Step>& steps) {
  return verdict(history_of(changes, steps));
}

Step connected(SessionId session = me) { return {.kind = Kind::connected, .session = session}; }
Step response(Zxid zxid) { return {.zxid = zxid}; }
Step restored(Zxid zxid) { return {.kind = Kind::restored, .zxid = zxid}; }
Step read(Zxid zxid, const std::string& path, std::optional<Zxid> mzxid,
          Watch watch = Watch::none) {
  return {.kind = Kind::read, .zxid = zxid, .path = path, .mzxid = mzxid, .watch = watch};
}
Step event(Zxid zxid, EventType type, const std::string& path) {
  return {.kind = Kind::event, .zxid = zxid, .path = path, .event = type};
}

std::vector<Change> set_twice() {
  return {{created, "/a"}, {data_changed, "/a"}, {data_changed, "/a"}};
}

TEST_CASE("an ephemeral znode ends with its session") {
  History history = history_of({{created, "/e", me}, {deleted, "/e"}});
  history.transactions.back().ended = me;
  CHECK(verdict(history) == valid);
  SECTION("it is not deleted") { history.transactions.back().changes.clear(); }
  SECTION("it is created afterwards") {
    history.transactions.push_back({.zxid = 3, .changes = {{created, "/late", me}}});
  }
  CHECK(verdict(history) == anomaly::ephemeral_outlives_session);
}

TEST_CASE("a session lasts at least one timeout after any request that reached the quorum") {
  const auto expiring = [](Duration at, const std::vector<Step>& steps) {
    History history = history_of({}, steps);
    history.transactions.push_back({.zxid = 1, .at = Time(at), .ended = me, .is_expiry = true});
    return history;
  };
  CHECK(verdict(expiring(3s, {})) == valid);
  CHECK(verdict(expiring(2999ms, {})) == anomaly::session_expired_early);

  const Step ping{.sent = Time(1s), .at = Time(1001ms)};
  const Step later_ping{.sent = Time(2500ms), .at = Time(2501ms)};
  CHECK(verdict(expiring(3s, {ping})) == valid);  // The leader may not know of the ping yet.
  CHECK(verdict(expiring(3s, {ping, later_ping})) == anomaly::session_expired_early);
  CHECK(verdict(expiring(4s, {ping, later_ping})) == valid);

  History with_fast_clock = expiring(1s, {});
  with_fast_clock.has_true_clocks = false;
  CHECK(verdict(with_fast_clock) == valid);
}

TEST_CASE("a client that reconnects keeps its session, and sees no older state") {
  CHECK(verdict(set_twice(), {response(2), connected(), response(2)}) == valid);
  CHECK(verdict(set_twice(), {response(2), connected(me + 1)}) == anomaly::session_replaced);
  CHECK(verdict(set_twice(), {response(2), connected(), response(1)}) ==
        anomaly::session_went_back);
}

TEST_CASE("a read shows the znode at the zxid of its response") {
  const std::vector<Change> changes{{created, "/a"}, {data_changed, "/a"}, {deleted, "/a"}};
  CHECK(verdict(changes, {read(0, "/a", {}), read(1, "/a", 1), read(2, "/a", 2),
                          read(3, "/a", {})}) == valid);
  CHECK(verdict(changes, {read(2, "/a", 1)}) == anomaly::wrong_read);
  CHECK(verdict(changes, {read(1, "/a", 2)}) == anomaly::wrong_read);
  CHECK(verdict(changes, {read(2, "/a", {})}) == anomaly::wrong_read);
  CHECK(verdict(changes, {read(3, "/a", 2)}) == anomaly::wrong_read);
}

TEST_CASE("a listing shows the children at the zxid of its response") {
  const auto listing = [](Zxid zxid, const std::vector<std::string>& children) {
    return verdict(
        {{created, "/a"}, {created, "/a/x"}, {created, "/a/y"}, {deleted, "/a/x"}},
        {{.kind = Kind::listed, .zxid = zxid, .path = "/a", .mzxid = 1, .children = children}});
  };
  CHECK(listing(3, {"x", "y"}) == valid);
  CHECK(listing(4, {"y"}) == valid);
  CHECK(listing(3, {"y"}) == anomaly::wrong_read);
  CHECK(listing(4, {"x", "y"}) == anomaly::wrong_read);
}

TEST_CASE("the number of a sequential znode counts the children that were created before it") {
  const auto numbering = [](const std::string& path) {
    return verdict({{created, "/q"}, {created, "/q/x"}, {deleted, "/q/x"}, {created, path}},
                   {{.kind = Kind::numbered, .zxid = 4, .path = path}});
  };
  CHECK(numbering("/q/n-0000000001") == valid);
  CHECK(numbering("/q/n-0000000000") == anomaly::wrong_sequence);
  CHECK(numbering("/q/n-0000000002") == anomaly::wrong_sequence);
}

TEST_CASE("a client gets no event of a znode that it may not read") {
  const std::vector<Change> changes{{.path = "/secret", .is_public = false}};
  const Step watch{.path = "/", .watch = Watch::recursive};
  CHECK(verdict(changes, {watch, response(1)}) == valid);
  CHECK(verdict(changes, {watch, event(1, created, "/secret")}) == anomaly::event_without_right);
}

TEST_CASE("an event needs a change and a watch that has not fired") {
  const Step watch = read(1, "/a", 1, Watch::data);
  const Step first = event(2, data_changed, "/a");
  const Step second = event(3, data_changed, "/a");
  CHECK(verdict(set_twice(), {watch, first, response(3)}) == valid);
  CHECK(verdict(set_twice(),
                {{.zxid = 1, .path = "/a", .watch = Watch::persistent}, first, second}) == valid);
  CHECK(verdict(set_twice(), {first}) == anomaly::event_invented);
  CHECK(verdict(set_twice(), {watch, first, second}) == anomaly::event_invented);
  CHECK(verdict(set_twice(), {watch, event(2, deleted, "/a")}) == anomaly::event_invented);
}

TEST_CASE("events come in order, and before a response that shows their change") {
  const std::vector<Change> changes{{created, "/a"}, {created, "/b"}};
  const Step watch_a = read(0, "/a", {}, Watch::exists);
  const Step watch_b = read(0, "/b", {}, Watch::exists);
  CHECK(verdict(changes, {watch_a, watch_b, event(1, created, "/a"), event(2, created, "/b"),
                          response(2)}) == valid);
  CHECK(verdict(changes, {watch_a, response(0)}) == valid);
  CHECK(verdict(changes, {watch_a, response(1), event(1, created, "/a")}) == anomaly::event_lost);
  CHECK(verdict(changes, {watch_a, watch_b, event(2, created, "/b"), event(1, created, "/a")}) ==
        anomaly::event_lost);
}

TEST_CASE("a restored watch catches up, unless its znode has come and gone") {
  const Step watch = read(1, "/a", 1, Watch::data);
  const Step missed = event(-1, data_changed, "/a");
  CHECK(verdict(set_twice(), {watch, connected(), missed, restored(3)}) == valid);
  CHECK(verdict(set_twice(), {watch, connected(), restored(3)}) == anomaly::event_lost);
  CHECK(verdict({{created, "/a"}}, {watch, connected(), missed, restored(1)}) ==
        anomaly::event_invented);
  CHECK(verdict({{created, "/a"}, {deleted, "/a"}},
                {read(0, "/a", {}, Watch::exists), connected(), restored(2)}) == valid);
}

TEST_CASE("the holders of a lock never overlap") {
  const auto writing = [](const std::vector<GuardedWrite>& writes) {
    History history =
        history_of({{created, "/lock-1"}, {created, "/lock-2"}, {deleted, "/lock-1"}});
    history.guarded_writes = writes;
    return verdict(history);
  };
  const GuardedWrite first{.client = "c1", .lock = "/lock-1", .acquired = 1};
  const GuardedWrite second{.client = "c2", .lock = "/lock-2", .acquired = 3};
  CHECK(writing({first, first, second}) == valid);
  CHECK(writing({first, {.client = "c2", .lock = "/lock-2", .acquired = 2}}) ==
        anomaly::two_lock_holders);
  CHECK(writing({first, second, first}) == anomaly::former_holder_accepted);
}

TEST_CASE("coordination: a missed event needs a cause before its watch was restored") {
  const std::vector<Change> changes{{created, "/a"}, {created, "/b"}, {data_changed, "/a"}};
  const auto restored_at = [&](Zxid zxid) {
    return verdict(changes, {read(1, "/a", 1, Watch::data), connected(),
                             event(-1, data_changed, "/a"), restored(zxid)});
  };
  CHECK(restored_at(3) == valid);
  CHECK(restored_at(2) == anomaly::event_invented);
}

/// Another session creates the ephemeral /e at zxid 1, and then has `later`. There is no log.
std::string verdict_of_clients(const std::vector<Step>& later, const std::vector<Step>& steps) {
  constexpr SessionId owner = 8;
  History history = history_of({}, steps);
  history.has_transactions = history.has_true_clocks = false;
  history.has_requests = true;
  std::vector<Step> own{connected(owner), {.zxid = 1, .changes = {{created, "/e", owner}}}};
  own.insert(own.end(), later.begin(), later.end());
  history.sessions.push_back({"c2", owner, 3s, own});
  return verdict(history);
}

TEST_CASE("coordination: clients alone show that an ephemeral znode lives as long as its session") {
  CHECK(verdict_of_clients({response(4)}, {read(5, "/e", {})}) == valid);
  CHECK(verdict_of_clients({response(5)}, {read(5, "/e", {})}) == anomaly::wrong_read);
  const Step closed{.kind = Kind::closed, .zxid = 5};
  CHECK(verdict_of_clients({closed}, {read(4, "/e", 1)}) == valid);
  CHECK(verdict_of_clients({closed}, {read(5, "/e", 1)}) == anomaly::ephemeral_outlives_session);
}

TEST_CASE("coordination: clients alone show a lost event of a change whose zxid they do not know") {
  const Step watching = read(1, "/e", 1, Watch::data);
  CHECK(verdict_of_clients({}, {watching, event(3, deleted, "/e"), read(5, "/e", {})}) == valid);
  CHECK(verdict_of_clients({}, {watching, read(5, "/e", {})}) == anomaly::event_lost);
  CHECK(verdict_of_clients({}, {watching, event(3, data_changed, "/e")}) ==
        anomaly::event_invented);
}

TEST_CASE("coordination: a lost create with a TTL does not excuse the loss of its sibling") {
  const std::string item = "/i-0000000000";
  History history = history_of({}, {{.zxid = 1, .changes = {{created, item}}}, read(5, item, {})});
  history.has_transactions = false;
  history.has_requests = true;
  history.sessions[0].unanswered = {
      {.changes = {{.path = "/i-", .is_prefix = true, .expires = true}}}};
  CHECK(verdict(history) == anomaly::wrong_read);
}

}  // namespace
}  // namespace faultline::coordination
