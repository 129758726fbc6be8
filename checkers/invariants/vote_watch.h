// Checks each vote and commit of a Raft quorum at the moment it happens (Ongaro 2014, sections 5.2
// and 5.4).
//
// A bug needs unlucky timing to cause two leaders in one term or the loss of a committed entry. The
// underlying mistakes occur much more often, so this file checks them directly: voting twice in a
// term, voting for a candidate with an older log, and committing an entry before a majority has it
// on disk.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// A voter's identity: its node and the directory that stores its votes.
struct Elector {
  std::int32_t node = 0;
  std::uint64_t directory = 0;

  auto operator<=>(const Elector&) const = default;
};

/// The end of a log. The log with the later term is newer. With equal terms, the longer log is
/// newer.
struct LogPosition {
  std::int64_t term = 0;
  std::int64_t index = 0;

  auto operator<=>(const LogPosition&) const = default;
};

/// Checks that the vote of `voter` in `term` is durable before it is sent to another node.
std::vector<Finding> check_vote_told(const Elector& voter, std::int64_t term, bool durable);
/// Checks that `leader` may change the voters: it must have committed an entry of `term`, and all
/// earlier voter changes. `committed` is its commit position, and `open_changes` counts the
/// uncommitted changes.
std::vector<Finding> check_voter_change(const Elector& leader, std::int64_t term,
                                        const LogPosition& committed, std::int64_t open_changes);

/// Checks votes and commits over a whole run.
class VoteWatch {
 public:
  /// Records that `candidate` has started an election in `term`. Its log ends at `last`.
  void stands(const Elector& candidate, std::int64_t term, const LogPosition& last) {
    stood_[{term, candidate}] = last;
  }
  /// `voter`, whose log ends at `last`, has decided to vote for another node. Checks that the
  /// candidate's log is not older than the voter's.
  std::vector<Finding> decides(const Elector& voter, std::int64_t term, const Elector& candidate,
                               const LogPosition& last) const;
  /// Records that `voter` has sent its vote for `candidate`, and checks that it has voted for no
  /// other candidate in `term`.
  std::vector<Finding> promises(const Elector& voter, std::int64_t term, const Elector& candidate);

  /// Records that the log of `holder` is on disk up to `end`.
  void persists(const Elector& holder, const LogPosition& end);
  /// `leader` declares, in `term`, that its log is committed up to `end`. Checks that a majority of
  /// the current voters have that on disk, and that the last entry is from `term` (section 5.4.2:
  /// an older entry can be overwritten even if a majority has it).
  std::vector<Finding> commits(const Elector& leader, std::int64_t term, const LogPosition& end,
                               std::span<const Elector> voters) const;

  /// Checks that a majority of `voters` has announced its vote for the new leader of `term`.
  std::vector<Finding> leads(const Elector& leader, std::int64_t term,
                             std::span<const Elector> voters) const;

  /// Notes that `follower` has answered the leader of `term`. `moment` increases with each call.
  void answers(const Elector& follower, std::int64_t term, std::uint64_t moment) {
    answered_[{term, follower}] = moment;
  }
  /// Checks a read that began at `moment`, and that the leader now serves as of the entry `at`.
  std::vector<Finding> reads(const Elector& leader, std::int64_t term, std::uint64_t moment,
                             const LogPosition& at, std::span<const Elector> voters) const;

 private:
  bool has(const Elector& holder, const LogPosition& end) const;

  /// The log end of each candidate, keyed by term and candidate.
  std::map<std::pair<std::int64_t, Elector>, LogPosition> stood_;
  /// The candidate that received each vote, keyed by term and voter.
  std::map<std::pair<std::int64_t, Elector>, Elector> votes_;
  /// For each voter and term, the last durable index while the voter's log ended in that term.
  std::map<Elector, std::map<std::int64_t, std::int64_t>> durable_;
  std::map<std::pair<std::int64_t, Elector>, std::uint64_t> answered_;
};

}  // namespace faultline::checkers
