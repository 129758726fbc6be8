// White-box invariants of a quorum that keeps one log by Raft (Ongaro 2014, figure 3.2). They apply
// to one moment or between two moments.
//
// A QuorumSnapshot holds plain numbers that a node already knows. An entry's digest may be any
// value that distinguishes entries. Entries below a node's log start exist only in its state
// machine snapshot, and are not compared.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

struct EntrySnapshot {
  std::int64_t term = 0;
  std::uint64_t digest = 0;

  bool operator==(const EntrySnapshot&) const = default;
};

/// One voter or observer at one moment.
struct QuorumSnapshot {
  std::int32_t node = 0;
  std::uint64_t incarnation = 0;  // This number increases when the node restarts.
  std::int64_t term = 0;
  bool leader = false;
  std::int64_t first_index = 1;        // The index of entries.front().
  std::int64_t commit_index = 0;       // The index of the last committed entry.
  std::vector<EntrySnapshot> entries;  // The entries, in index order and without gaps.

  std::int64_t last_index() const {
    return first_index + static_cast<std::int64_t>(entries.size()) - 1;
  }
  bool has(std::int64_t index) const { return index >= first_index && index <= last_index(); }
  const EntrySnapshot& at(std::int64_t index) const {
    return entries[static_cast<std::size_t>(index - first_index)];
  }
};

/// Checks the invariants of one moment. Two logs that have an entry with the same index and term
/// agree on all earlier entries (log matching). Two nodes agree on the entries that both consider
/// committed (state machine safety). A leader has every entry that a node in the same or an earlier
/// term considers committed (leader completeness).
std::vector<Finding> check_quorum(std::span<const QuorumSnapshot> nodes);

/// Checks the invariants between two moments of one node. The term never decreases, even across a
/// restart. The commit index never decreases within one incarnation. Committed entries never
/// change.
///
/// Requires: the same node; `before` was taken first.
std::vector<Finding> check_quorum_progress(const QuorumSnapshot& before,
                                           const QuorumSnapshot& after);

/// Election safety over a whole run: a term has one leader.
class ElectionWatch {
 public:
  std::vector<Finding> observe(const QuorumSnapshot& node);

 private:
  std::map<std::int64_t, std::int32_t> leaders_;  // The leader of each term.
};

}  // namespace faultline::checkers
