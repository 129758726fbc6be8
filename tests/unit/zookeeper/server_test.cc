// Tests the pure decisions of a server: how it handles an empty data directory, and when the leader
// expires a session.

#include "catch2.h"
#include "zookeeper/server/founding.h"
#include "zookeeper/server/session_timers.h"

namespace faultline::zookeeper {
namespace {

using Phase = Standing::Phase;
using Ids = std::vector<SessionId>;

constexpr Zxid no_import = -1;

/// Calls decide_founding() for an ensemble with participants 1 to 3 and observer 4.
Founding decide(std::int32_t self, Zxid imported,
                const std::map<std::int32_t, Standing>& responses) {
  return decide_founding({{1, {}}, {2, {}}, {3, {}}, {4, {.is_observer = true}}}, self, imported,
                         responses);
}

TEST_CASE("a new ensemble is founded by a majority of its participants") {
  CHECK(decide(1, no_import, {}) == Founding::wait);
  CHECK(decide(1, no_import, {{2, {}}}) == Founding::found_soon);
  CHECK(decide(1, no_import, {{2, {}}, {3, {Phase::founded}}}) == Founding::found);
  CHECK(decide(1, no_import, {{2, {}}, {3, {Phase::starting}}}) == Founding::wait);
  CHECK(decide(4, no_import, {{1, {}}, {2, {}}, {3, {}}}) == Founding::wait);
  CHECK(decide_founding({}, 1, no_import, {}) == Founding::found_alone);
}

TEST_CASE("an empty server joins an ensemble that runs, even if a majority is empty") {
  CHECK(decide(1, no_import, {{2, {}}, {3, {Phase::running}}}) == Founding::join);
  CHECK(decide(4, no_import, {{3, {Phase::running}}}) == Founding::join);
}

TEST_CASE("an import is refused if the ensemble was founded with older data") {
  CHECK(decide(1, 7, {{2, {Phase::founded}}}) == Founding::refuse_import);
  CHECK(decide(1, 7, {{2, {Phase::running, 6}}}) == Founding::refuse_import);
  CHECK(decide(1, 7, {{2, {Phase::running, 7}}}) == Founding::join);
}

TEST_CASE(
    "exactly one server with the newest import founds the ensemble, after all have responded") {
  CHECK(decide(1, 7, {{2, {}}}) == Founding::wait);
  for (int choice = 1; choice < 27; ++choice) {
    CAPTURE(choice);
    const std::map<std::int32_t, Standing> all{{1, {.imported = choice % 3 - 1}},
                                               {2, {.imported = choice / 3 % 3 - 1}},
                                               {3, {.imported = choice / 9 - 1}}};
    int founders = 0;
    for (const auto& [id, own] : all) {
      std::map<std::int32_t, Standing> others = all;
      others.erase(id);
      const Founding decision = decide(id, own.imported, others);
      if (decision == Founding::wait) continue;
      ++founders;
      CHECK(decision == Founding::found_alone);
      for (const auto& [other_id, other] : others) CHECK(other.imported <= own.imported);
    }
    CHECK(founders == 1);
  }
}

TEST_CASE(
    "a session expires after a full timeout of silence, and the expiry is repeated if the session "
    "remains") {
  const std::map<SessionId, Session> sessions{{1, {.timeout_ms = 1000}}, {2, {.timeout_ms = 1000}}};
  SessionTimers timers(Time(5s), 1h);
  CHECK(timers.take_expired(sessions, Time(5s)).empty());
  timers.heard(2, Time(5500ms));
  CHECK(timers.take_expired(sessions, Time(5999ms)).empty());
  CHECK(timers.take_expired(sessions, Time(6s)) == Ids{1});
  CHECK(timers.take_expired(sessions, Time(6499ms)).empty());
  CHECK(timers.take_expired(sessions, Time(6500ms)) == Ids{2});
  CHECK(timers.take_expired(sessions, Time(7s)) == Ids{1});
}

TEST_CASE("a pause of the leader does not count as silence of a session") {
  const std::map<SessionId, Session> sessions{{1, {.timeout_ms = 1000}}};
  SessionTimers timers(Time(), 400ms);
  timers.heard(1, Time());
  CHECK(timers.take_expired(sessions, Time(60s)).empty());
  CHECK(timers.take_expired(sessions, Time(60s + 400ms)).empty());
  CHECK(timers.take_expired(sessions, Time(60s + 600ms)) == Ids{1});
}

}  // namespace
}  // namespace faultline::zookeeper
