// The rules that one share-partition is checked against, and their common input.
#pragma once

#include <map>
#include <set>

#include "checkers/finding_list.h"
#include "checkers/log/log_model.h"
#include "checkers/shares/queue_model.h"

namespace faultline::checkers::shares {

/// What the sends and polls of the history say about the partition.
struct QueueLog {
  std::map<std::int64_t, const LogModel::Value*> by_offset{};
  std::map<std::int64_t, const LogModel::Value*> by_value{};
  std::int64_t start = 0;      // The log start at the end of the run.
  std::int64_t kept_from = 0;  // Retention or compaction may have removed any lower offset.
  std::int64_t read_below = no_offset;  // The end of the final read.
  std::set<std::int64_t> survivors{};   // The offsets that no replica may have compacted away.
  bool is_compacted = false;
  bool has_transactions = false;
  bool may_have_open_transactions = false;
};

struct QueueCheck {
  const LogHistory& history;
  const ShareGroupHistory& group;
  const ShareSubscription& subscription;
  const FaultDelays& delays;
  const QueueModel& model;
  const QueueLog& log;
  FindingList& found;
  ShareTotals& totals;
  /// Counts the records that retention took before their delivery. It is null unless the group is
  /// one of LogPromises::at_least_once_groups.
  std::uint64_t* expired;
  Loss& dropped;  // See Impact::by_share_groups.

  /// Returns the operation that has sent the record at `offset`, or nullptr if that is unknown.
  const LogOperation* writer_of(std::int64_t offset) const;
  /// Returns a time before which the record did not exist.
  Time born(std::int64_t offset) const;
  /// Counts a finished record that no member has accepted and that has no known dead letter.
  void count_dropped() const;
  /// Reports "offset 7 of t-0 in share group g " followed by `what`.
  void report(std::string_view rule, std::string_view variant, std::int64_t offset, Time at,
              const Sentence& what) const;
};

/// share-bad-delivery
void check_delivered_records(const QueueCheck& check);
/// share-double-hold, share-redelivered, share-delivery-count and share-bad-ack
void check_holds(const QueueCheck& check);
/// share-lost, share-stuck, share-exhausted, share-start-offset, share-dead-letter and
/// lost-by-group
void check_fates(const QueueCheck& check);
/// share-lost, share-stuck, share-exhausted and share-dead-letter. With
/// ShareSubscription::may_lose_records, it takes the place of check_holds() and check_fates().
void check_lossy_log(const QueueCheck& check);

}  // namespace faultline::checkers::shares
