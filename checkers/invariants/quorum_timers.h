// Checks the two timeouts of one process of a Raft quorum against the messages that it received:
// - Pre-vote: a node neither asks for nor grants a pre-vote within an election timeout of a message
//   from its leader (Ongaro's thesis, sections 4.2.3 and 9.6; KIP-996).
// - Check quorum: a leader resigns when no majority has written to it for one and a half election
//   timeouts (section 6.2; KIP-595).
//
// All times are on the node's own monotonic clock, so skew and pauses need no allowance.
#pragma once

#include <map>
#include <optional>
#include <span>

#include "base/time.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

class QuorumTimerWatch {
 public:
  QuorumTimerWatch(std::int32_t node, Duration election_timeout)
      : node_(node), election_timeout_(election_timeout) {}

  /// Notes any message from `sender`.
  void receives(Time now, std::int32_t sender) { heard_[sender] = now; }
  /// Notes entries, a heartbeat or a part of a snapshot from the leader of `term`.
  void follows(Time now, std::int64_t term) { followed_ = {term, now}; }
  /// Notes a sign that the leader has ended or resigned. The node need not wait for it any more.
  void loses_leader() { followed_.reset(); }
  /// Notes that the node has begun to lead or has changed the voters. The timeout begins anew.
  void gets_voters(Time now) { voters_since_ = now; }

  /// Checks a request for a pre-vote, or a granted one, in `term`.
  std::optional<Finding> supports_election(Time now, std::int64_t term) const;
  /// Checks a node that still leads after its timer has fired.
  std::optional<Finding> still_leads(Time now, std::span<const std::int32_t> voters) const;

 private:
  const std::int32_t node_;
  const Duration election_timeout_;
  std::map<std::int32_t, Time> heard_;
  std::optional<std::pair<std::int64_t, Time>> followed_;
  Time voters_since_{};
};

}  // namespace faultline::checkers
