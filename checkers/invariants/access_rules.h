// Checks that a request passes if and only if it has the right that it needs. A right is whatever a
// server checks: an ACL, a password, or the authority that signed a certificate.
//
// Servers learn of a change one by one, and a disconnected server learns late. So each attempt says
// which changes its server had to know. The server may or may not know later changes. A right is
// granted at most once, and never again after it was revoked, so a late duplicate of a revocation
// is harmless.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// A grant or revocation by an operator. Each time is `no_deadline` until its event has happened.
struct AccessChange {
  Time invoked = no_deadline;
  Time acknowledged = no_deadline;
};

struct Right {
  std::string name;  // "Write on vault for user-3"
  AccessChange grant = {};
  AccessChange revocation = {};
};

/// A request that needs one right, and that a server has served or refused.
struct AccessAttempt {
  std::int32_t node = 0;
  /// The server had to know all changes that were acknowledged before this time.
  Time known_until{};
  Time completed{};
  bool passed = false;
};

/// Tracks which access changes each server must know. All changes are ordered in one metadata log.
/// So once a server honours a right, it has applied every change that was acknowledged before that
/// grant was invoked. A starting server must also apply all earlier changes before it serves
/// requests.
class ServerKnowledge {
 public:
  void started(std::int32_t node, Time at) { known_until_[node] = started_[node] = at; }
  /// Requires: `right` is in the metadata.
  void honoured(std::int32_t node, const Right& right);

  Time last_start(std::int32_t node) const {
    return started_.contains(node) ? started_.at(node) : Time::min();
  }
  Time known_until(std::int32_t node) const {
    return known_until_.contains(node) ? known_until_.at(node) : Time::min();
  }

 private:
  std::map<std::int32_t, Time> started_;
  std::map<std::int32_t, Time> known_until_;
};

/// Checks that the server was correct to allow or refuse the attempt.
/// Requires: `right` includes all changes invoked before the attempt completed.
std::vector<Finding> check_access(const Right& right, const AccessAttempt& attempt);

}  // namespace faultline::checkers
