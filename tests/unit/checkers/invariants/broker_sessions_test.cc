#include "checkers/invariants/broker_sessions.h"

#include "catch2.h"
#include "has_only.h"

namespace faultline::checkers {
namespace {

TEST_CASE("broker sessions: a session lasts for its timeout, or longer after a pause") {
  const Time start{};
  BrokerSessionWatch watch(3s, start);
  CHECK(ids_of(watch.heartbeat(start, {1, 9}, 8)) == "stale-request-accepted/broker");
  for (Duration at = 1s; at < 9s; at += 1s) {
    CHECK(watch.heartbeat(start + at, {2, 4}, 4).empty());
    CHECK(ids_of(watch.expired(start + at, 1)) == (at < 3s ? "expired-early/broker" : ""));
    CHECK(ids_of(watch.still_unfenced(start + at, 1)) == (at > 6s ? "expiry-overdue/broker" : ""));
  }
  CHECK(watch.heartbeat(start + 20s, {2, 4}, 4).empty());
  CHECK(watch.still_unfenced(start + 20s, 1).empty());
}

}  // namespace
}  // namespace faultline::checkers
