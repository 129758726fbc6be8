// Checks each promise between the voters of a quorum in the step in which it is made (Ongaro 2014,
// sections 5.2 and 5.4).
//
// Two leaders in a term, or a leader without something that is committed, need an unlucky moment on
// top of the mistake that allows them. The mistakes themselves are made much more often: a second
// vote in a term, a vote for a log that ends too early, an entry that a leader calls committed
// before a majority has it on its disks.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// The holder of promises: a node, with the directory in which it stores them.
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

/// Checks the step in which `voter` tells another node of its vote in `term`.
std::vector<Finding> check_vote_told(const Elector& voter, std::int64_t term, bool durable);
/// `leader` appends a change of voters in `term`, while its log is committed up to `committed` and
/// has `open_changes` other changes after that position.
std::vector<Finding> check_voter_change(const Elector& leader, std::int64_t term,
                                        const LogPosition& committed, std::int64_t open_changes);

/// Checks votes and commits over a whole run.
class VoteWatch {
 public:
  /// `candidate` has raised the term to stand for election, with a log that ends at `last`.
  void stands(const Elector& candidate, std::int64_t term, const LogPosition& last) {
    stood_[{term, candidate}] = last;
  }
  /// `voter`, whose log ends at `last`, has decided to vote for another node. Checks that the
  /// candidate's log is not older than the voter's.
  std::vector<Finding> decides(const Elector& voter, std::int64_t term, const Elector& candidate,
                               const LogPosition& last) const;
  /// `voter` has told another node which candidate it votes for in `term`: it must not vote for
  /// another one from then on.
  std::vector<Finding> promises(const Elector& voter, std::int64_t term, const Elector& candidate);

  /// Records that the log of `holder` is on disk up to `end`.
  void persists(const Elector& holder, const LogPosition& end);
  /// `leader` declares, in `term`, that its log is committed up to `end`. Checks that a majority of
  /// the current voters have that on disk, and that the last entry is from `term` (section 5.4.2:
  /// an older entry can be overwritten even if a majority has it).
  std::vector<Finding> commits(const Elector& leader, std::int64_t term, const LogPosition& end,
                               std::span<const Elector> voters) const;

 private:
  bool has(const Elector& holder, const LogPosition& end) const;

  /// The log end of each candidate, keyed by term and candidate.
  std::map<std::pair<std::int64_t, Elector>, LogPosition> stood_;
  /// The candidate that received each vote, keyed by term and voter.
  std::map<std::pair<std::int64_t, Elector>, Elector> votes_;
  /// For each voter and term, the last durable index while the voter's log ended in that term.
  std::map<Elector, std::map<std::int64_t, std::int64_t>> durable_;
};

}  // namespace faultline::checkers
