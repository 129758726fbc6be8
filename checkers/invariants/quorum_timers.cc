#include "checkers/invariants/quorum_timers.h"

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

std::optional<Finding> QuorumTimerWatch::supports_election(Time now, std::int64_t term) const {
  if (!followed_ || followed_->first != term) return std::nullopt;
  const Duration silence = now - followed_->second;
  if (silence >= election_timeout_) return std::nullopt;
  return finding_about(
      anomaly::election_too_early, {},
      "{} supports an election {} ms after a message of its leader, and its timeout is {} ms",
      part::Node{node_}, silence / 1ms, election_timeout_ / 1ms);
}

std::optional<Finding> QuorumTimerWatch::still_leads(Time now,
                                                     std::span<const std::int32_t> voters) const {
  const Duration timeout = election_timeout_ * 3 / 2;
  if (now - voters_since_ <= timeout) return std::nullopt;
  const auto heard = std::ranges::count_if(voters, [&](std::int32_t voter) {
    const auto last = heard_.find(voter);
    return voter == node_ || (last != heard_.end() && now - last->second <= timeout);
  });
  if (heard * 2 > std::ssize(voters)) return std::nullopt;
  return finding_about(anomaly::leader_without_majority, {},
                       "{} still leads the quorum, although {} of {} voters have sent it nothing "
                       "for more than {} ms",
                       part::Node{node_}, std::ssize(voters) - heard, voters.size(), timeout / 1ms);
}

}  // namespace faultline::checkers
