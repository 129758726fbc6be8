// Decides from a history whether a broker may have let state expire: the offsets of a group
// (KIP-211, KIP-496), or the sequence numbers of a producer (KIP-854).
//
// A history shows no expiry, only the times between which one can have happened. So these classes
// bound those times, and a rule excuses a symptom only if the whole timeout fits in between.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "base/time.h"
#include "checkers/history.h"
#include "checkers/log/log_model.h"
#include "checkers/log/log_rules.h"
#include "checkers/log/reset_to_end.h"

namespace faultline::checkers {

/// An offset expires only if it is older than the retention, and no member subscribes to its topic.
/// In a classic group whose members all subscribe to the topic, the group must also have been empty
/// for that long.
class OffsetExpiry {
 public:
  explicit OffsetExpiry(const LogCheck& check);

  /// Returns whether an offset whose commit began at `committed` may have expired by `now`.
  bool is_possible(std::uint32_t group, PartitionIndex partition, Time committed, Time now) const;

 private:
  /// A member was in the group at some moment up to `from`, at some moment from `until` on, and all
  /// the time in between. For a single commit, `from` is the later of the two.
  struct Presence {
    Time from;
    Time until;
    const LogOperation* subscription;
    /// Partitions that the member has added to its subscription while it lived, and has not been
    /// given since. Its coordinator may not know of them yet.
    std::set<PartitionIndex> unconfirmed;
  };
  struct Group {
    std::vector<Presence> presences;  // Sorted by `from`.
    std::vector<const LogOperation*> subscriptions;
  };

  void update_unconfirmed(const LogOperation* subscription, const LogOperation& operation,
                          std::set<PartitionIndex>& unconfirmed) const;
  bool lists(const LogOperation& subscription, PartitionIndex partition) const;

  const LogCheck& check_;
  std::map<std::uint32_t, Group> groups_;
};

struct ExplainedReset : ResetToEnd {
  bool has_expired = false;

  bool skips(PartitionIndex in, std::int64_t offset) const {
    return in == partition && from <= offset && offset < to;
  }
};

/// Returns the resets that the client's settings explain: those from a deleted position, and those
/// of a group whose offset may have expired or was never committed. In the latter, `from` becomes
/// the offset that the group had.
std::vector<ExplainedReset> explained_resets(const LogCheck& check);

/// A partition that has forgotten a producer accepts its next batch with any epoch and sequence
/// number. The arguments are rows of LogModel::offsets in one partition, with `first` below `last`.
class ProducerExpiry {
 public:
  explicit ProducerExpiry(const LogCheck& check);

  /// Returns whether the sender of `first` may have been forgotten between the two appends.
  bool is_possible_between(std::uint32_t first, std::uint32_t last) const;
  /// The same, or just before the append of `first`, which could then overtake an earlier batch.
  bool is_possible_around(std::uint32_t first, std::uint32_t last) const;

 private:
  const LogOperation* sender_of(const LogModel::Offset& offset) const;

  const LogCheck& check_;
  /// For each entry of LogModel::by_index, a time by which that offset had been written.
  std::vector<Time> written_by_;
};

}  // namespace faultline::checkers
