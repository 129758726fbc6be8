// Tests what a server may do at each time, for a permission that is granted between seconds 1 and 2
// and revoked between seconds 5 and 6.
#include "checkers/invariants/access_rules.h"

#include "catch2.h"

namespace faultline::checkers {
namespace {

std::string access_verdict(const Right& right, Duration known_until, Duration completed,
                           bool passed) {
  const std::vector<Finding> found =
      check_access(right, {1, Time(known_until), Time(completed), passed});
  return found.empty() ? "valid" : found.front().anomaly + "/" + found.front().variant;
}

const Right granted_and_revoked{"Write", {Time(1s), Time(2s)}, {Time(5s), Time(6s)}};

}  // namespace

TEST_CASE(
    "access: a request must not pass before the grant begins, or once the server must know of the "
    "revocation") {
  CHECK(access_verdict({"Delete"}, 0s, 9s, true) == "unauthorized-access/never-granted");
  CHECK(access_verdict(granted_and_revoked, 0s, 900ms, true) ==
        "unauthorized-access/never-granted");
  CHECK(access_verdict(granted_and_revoked, 7s, 7s, true) == "unauthorized-access/revoked");
  CHECK(access_verdict(granted_and_revoked, 7s, 7s, false) == "valid");
}

TEST_CASE("access: a request is not refused while the server must know of its right") {
  CHECK(access_verdict(granted_and_revoked, 3s, 4s, false) == "access-denied/");
  CHECK(access_verdict(granted_and_revoked, 3s, 4s, true) == "valid");
}

TEST_CASE(
    "access: either outcome is allowed if a change is in progress, unacknowledged or possibly "
    "unknown to the server") {
  const bool passed = GENERATE(false, true);
  CHECK(access_verdict(granted_and_revoked, 1500ms, 1600ms, passed) == "valid");
  CHECK(access_verdict(granted_and_revoked, 3s, 5500ms, passed) == "valid");
  CHECK(access_verdict(granted_and_revoked, 3s, 9s, passed) == "valid");
  CHECK(access_verdict({"Write", {Time(1s)}}, 9s, 9s, passed) == "valid");
}

TEST_CASE(
    "access: a server must know all changes that precede its start or a grant that it has "
    "honoured") {
  ServerKnowledge servers;
  servers.started(1, Time(500ms));
  servers.honoured(1, {"Delete"});
  CHECK(servers.known_until(1) == Time(500ms));
  servers.honoured(1, granted_and_revoked);
  CHECK(servers.known_until(1) == Time(1s));
  CHECK(servers.last_start(1) == Time(500ms));
  CHECK(servers.known_until(2) == Time::min());
}

}  // namespace faultline::checkers
