// VoterHistory tracks the voter set at each log index. A change takes effect as soon as its entry
// is appended, even before it is committed (thesis 4.1). Truncating that entry restores the
// previous set.
#pragma once

#include <vector>

#include "quorum/raft/types.h"

namespace faultline::raft {

class VoterHistory {
 public:
  VoterHistory() = default;
  /// `voters` is the voter set from index `base` onwards.
  VoterHistory(Index base, VoterSet voters) : changes_{{base, std::move(voters)}} {}

  const VoterSet& current() const { return changes_.back().voters; }
  /// Returns the index at which current() took effect.
  Index changed_at() const { return changes_.back().index; }
  /// Requires: index is not before the base.
  const VoterSet& at(Index index) const;

  /// Returns whether `key` is in the voter set at `index`, or in any later voter set.
  bool named_since(Index index, const ReplicaKey& key) const;

  void changed(Index index, VoterSet voters) { changes_.push_back({index, std::move(voters)}); }
  void truncate_to(Index index);
  /// Forgets the voter sets that were superseded at or before `index`.
  void discard_to(Index index);

 private:
  struct Change {
    Index index;
    VoterSet voters;
  };
  std::vector<Change> changes_{{Index(), VoterSet()}};  // This list is never empty.
};

}  // namespace faultline::raft
