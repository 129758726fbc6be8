// Tests which fetch sessions a broker keeps, and who may use them.
#include "broker/fetch_cache/session_cache.h"

#include <algorithm>

#include "base/random.h"
#include "catch2.h"

using namespace faultline;
using namespace faultline::fetch_cache;

namespace {

const Owner alice{"User:alice"};
const Owner bob{"User:bob"};

struct Cache {
  explicit Cache(const Limits& limits) : cache(limits) {}

  /// Opens a session and completes its first request.
  SessionId open(const Owner& owner, std::size_t bytes = 10) {
    const SessionId id = cache.open(0, owner, true, bytes, now);
    if (id != no_session) cache.release(id);
    return id;
  }
  Verdict use(SessionId id, std::int32_t epoch, const Owner& owner) {
    const Verdict verdict = cache.resume(id, epoch, owner, true, now);
    if (verdict == Verdict::accepted) cache.release(id);
    return verdict;
  }

  SessionCache cache;
  Time now = Time(100s);
};

/// The model of a session that the cache has not yet reported as ended.
struct Known {
  Owner owner;
  std::size_t bytes = 0;
  Time opened_at;
  std::int32_t epoch = 1;
  bool busy = true;
  bool ended = false;
};

}  // namespace

TEST_CASE(
    "fetch cache: each epoch is accepted once and in order, and a session cannot switch between "
    "topic names and ids") {
  Cache c({10, 1000});
  const SessionId id = c.open(alice);
  CHECK(c.use(id, 2, alice) == Verdict::wrong_epoch);
  CHECK(c.use(id, 1, alice) == Verdict::accepted);
  CHECK(c.use(id, 1, alice) == Verdict::wrong_epoch);
  CHECK(c.cache.resume(id, 2, alice, false, c.now) == Verdict::wrong_topic_naming);
  CHECK(c.cache.resume(id, 2, alice, true, c.now) == Verdict::accepted);
  CHECK(c.use(id, 3, alice) == Verdict::wrong_epoch);  // The previous request is in progress.
  CHECK(next_epoch(INT32_MAX) == 1);
}

TEST_CASE(
    "fetch cache: another principal, or another incarnation of a follower, can neither use a "
    "session nor close it") {
  const Owner follower{"User:node", 2, 12};
  for (const auto& [owner, other] :
       {std::pair(alice, bob), std::pair(follower, Owner{"User:node", 2, 13}),
        std::pair(follower, Owner{"User:node", 3, 12}), std::pair(follower, Owner{"User:node"})}) {
    Cache c({10, 1000});
    const SessionId id = c.open(owner);
    CHECK(c.use(id, 1, other) == Verdict::not_found);
    c.cache.close(id, other);
    CHECK(c.use(id, 1, owner) == Verdict::accepted);
    c.cache.close(id, owner);
    CHECK(c.use(id, 2, owner) == Verdict::not_found);
  }
}

TEST_CASE("fetch cache: a follower has one session") {
  Cache c({10, 1000});
  const SessionId first = c.open({"User:node", 2, 12});
  c.open({"User:node", 3, 13});
  c.open({"User:node", 2, 14});
  CHECK(c.cache.take_ended() == std::vector{first});
  CHECK(c.cache.session_count() == 2);
}

TEST_CASE(
    "fetch cache: a full cache evicts an idle session first, then an old and smaller one, and else "
    "declines") {
  Cache c({2, 1000});
  const SessionId small = c.open(alice, 10);
  const SessionId idle = c.open(alice, 500);
  CHECK(c.open(bob, 100) == no_session);
  c.now += eviction_age;
  REQUIRE(c.use(small, 1, alice) == Verdict::accepted);
  CHECK(c.open(bob, 2000) == no_session);
  CHECK(c.cache.take_ended().empty());  // An eviction would not have made enough room.
  CHECK(c.open(bob, 100) != no_session);
  CHECK(c.cache.take_ended() == std::vector{idle});
  CHECK(c.open(bob, 10) == no_session);
  CHECK(c.open(bob, 11) != no_session);
  CHECK(c.cache.take_ended() == std::vector{small});
}

TEST_CASE("fetch cache: random requests never exceed the limits or evict a busy or young session") {
  constexpr Limits limits{6, 300};
  int evictions = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed);
    Cache c(limits);
    std::map<SessionId, Known> known;  // The sessions that count against the limits.
    for (int step = 0; step < 300; ++step) {
      c.now += std::chrono::seconds(random.below(20));
      const Owner& owner = random.below(2) == 0 ? alice : bob;
      const auto id = static_cast<SessionId>(random.below(10));
      const std::size_t bytes = 1 + random.below(100);
      const auto found = known.find(id);
      const bool is_own =
          found != known.end() && !found->second.ended && found->second.owner == owner;
      const bool is_busy = found != known.end() && found->second.busy;
      const std::uint64_t action = random.below(6);
      const bool closes = action == 0;
      if (closes) {
        c.cache.close(id, owner);
      } else if (action == 1) {
        const SessionId opened =
            c.cache.open(static_cast<std::uint32_t>(id), owner, true, bytes, c.now);
        if (opened != no_session) REQUIRE(known.emplace(opened, Known{owner, bytes, c.now}).second);
      } else if (action == 2 && is_busy) {
        if (c.cache.resize(id, bytes, c.now)) found->second.bytes = bytes;
      } else if (is_busy && action > 3) {
        c.cache.release(id);
        found->second.busy = false;
      } else {
        const std::int32_t epoch = (is_own ? found->second.epoch : 1) + (random.below(4) == 0);
        const bool is_right = is_own && !is_busy && epoch == found->second.epoch;
        REQUIRE((c.cache.resume(id, epoch, owner, true, c.now) == Verdict::accepted) == is_right);
        if (is_right) found->second.busy = ++found->second.epoch > 0;
      }
      const std::vector<SessionId> ended = c.cache.take_ended();
      if (closes) REQUIRE(ended == (is_own ? std::vector{id} : std::vector<SessionId>()));
      for (const SessionId gone : ended) {
        Known& session = known.at(gone);
        session.ended = true;
        if (closes) continue;
        ++evictions;
        REQUIRE_FALSE(session.busy);
        REQUIRE(c.now - session.opened_at >= eviction_age);
      }
      std::erase_if(known,
                    [](const auto& entry) { return entry.second.ended && !entry.second.busy; });
      std::size_t total = 0;
      for (const auto& [key, session] : known) total += session.bytes;
      REQUIRE(c.cache.bytes() == total);
      REQUIRE(c.cache.session_count() == known.size());
      REQUIRE(total <= limits.bytes);
      REQUIRE(known.size() <= limits.sessions);
    }
  }
  CHECK(evictions > 100);
}
