#include "checkers/invariants/access_rules.h"

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

void ServerKnowledge::honoured(std::int32_t node, const Right& right) {
  if (right.grant.invoked != no_deadline)
    known_until_[node] = std::max(known_until(node), right.grant.invoked);
}

std::vector<Finding> check_access(const Right& right, const AccessAttempt& attempt) {
  const auto may_know = [&](const AccessChange& change) {
    return change.invoked <= attempt.completed;
  };
  const auto must_know = [&](const AccessChange& change) {
    return change.acknowledged < attempt.known_until;
  };

  const Subject subject("right", right.name);
  const part::Node server{attempt.node};
  std::vector<Finding> findings;
  if (attempt.passed && !may_know(right.grant)) {
    add(findings, {anomaly::unauthorized_access, "never-granted"}, subject,
        "{} allowed a request, but the permission was never granted", server);
  } else if (attempt.passed && must_know(right.revocation)) {
    add(findings, {anomaly::unauthorized_access, "revoked"}, subject,
        "{} allowed a request, but should have known that the permission was revoked", server);
  } else if (!attempt.passed && must_know(right.grant) && !may_know(right.revocation)) {
    add(findings, anomaly::access_denied, subject,
        "{} refused a request, but should have known that the permission was granted", server);
  }
  return findings;
}

}  // namespace faultline::checkers
