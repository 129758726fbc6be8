// Tests each timeout of the quorum with one violation and the closest allowed behaviour.
#include "checkers/invariants/quorum_timers.h"

#include "catch2.h"

namespace faultline::checkers {

TEST_CASE("quorum timers: a node waits for its leader for one election timeout") {
  QuorumTimerWatch watch(1, 100ms);
  CHECK_FALSE(watch.supports_election(Time(0ms), 5));
  watch.follows(Time(10ms), 5);
  CHECK(watch.supports_election(Time(109ms), 5));
  CHECK_FALSE(watch.supports_election(Time(110ms), 5));
  CHECK_FALSE(watch.supports_election(Time(20ms), 6));
  watch.loses_leader();
  CHECK_FALSE(watch.supports_election(Time(20ms), 5));
}

TEST_CASE("quorum timers: a leader needs recent messages of a majority") {
  const std::vector<std::int32_t> voters{1, 2, 3};
  QuorumTimerWatch watch(1, 100ms);
  watch.gets_voters(Time(10ms));
  CHECK_FALSE(watch.still_leads(Time(160ms), voters));
  watch.receives(Time(100ms), 4);
  CHECK(watch.still_leads(Time(161ms), voters));
  watch.receives(Time(100ms), 2);
  CHECK_FALSE(watch.still_leads(Time(250ms), voters));
  CHECK(watch.still_leads(Time(251ms), voters));
}

}  // namespace faultline::checkers
