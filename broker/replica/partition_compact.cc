// The parts of compaction that concern replication.
//
// While a follower is away, the leader may purge a tombstone or a transaction marker. If the
// follower then continued at its log end, it would keep the deleted key or the open transaction for
// ever. So a leader sends purged batches only to a follower that has copied its whole log from this
// leader since the last purge. Any other follower that needs them must start over. Such a follower
// lacks committed records, so it is neither in sync nor eligible to lead.
#include <algorithm>

#include "broker/catalog/bugs.h"
#include "broker/log/compaction/compactor.h"
#include "broker/replica/partition.h"

namespace faultline {

bool Partition::may_compact() const {
  return log_->config().compaction && configured_ && !retired_ && !being_cut_ && !log_->fenced();
}

Compactor Partition::compactor() {
  const auto stable_end = [this]() -> std::int64_t {
    if (!may_compact()) return 0;
    // Known bug: records of open transactions supersede older records, although the transactions
    // may abort later.
    if (bug(bugs::compaction_past_last_stable)) return high_watermark();
    return log_->last_stable_offset(high_watermark());
  };
  return Compactor(*log_.edit(), {.jobs = host_.env.jobs,
                                  .stable_end = stable_end,
                                  .may_purge = [this] { return !is_being_copied(); }});
}

Result<> Partition::compact(const CompactorBudget& budget) {
  const Edit<PartitionLog> log = log_.edit();
  Result<> done = compactor().run(budget, compaction_progress_);
  if (!done && log->has_damage()) repairs_.start();
  return done;
}

// Returns whether a live follower outside the ISR is copying the log. Purges wait for such a
// follower, because each purge would force it to start over. A broker that is down does not delay
// purges.
bool Partition::is_being_copied() const {
  const replication::Leader* rules = leading();
  return rules != nullptr && std::ranges::any_of(rules->followers(), [&](const auto& follower) {
           const auto broker = host_.brokers.find(follower.first);
           return broker != host_.brokers.end() && !broker->second.fenced &&
                  !rules->isr().in_maximal(follower.first);
         });
}

// Returns whether the follower must discard its log because it may have missed a purged record.
// Requires: this replica leads, and has not suspended since it read `batches` for the follower.
bool Partition::must_start_over(const replication::FollowerFetch& fetch,
                                const std::vector<Slice>& batches) {
  if (bug(bugs::follower_misses_tombstone)) return false;
  auto& role = std::get<LeaderRole>(role_.edit());
  if (fetch.fetch_offset == fetch.log_start)
    role.empty_at_purge[fetch.replica] = log_->times_purged();

  // An ISR member has all batches that were purged, so its fetch for such batches must be a stale
  // request.
  if (role.rules.isr().in_maximal(fetch.replica)) return false;
  const auto empty = role.empty_at_purge.find(fetch.replica);
  if (empty != role.empty_at_purge.end() && empty->second == log_->times_purged()) return false;
  return std::ranges::any_of(
      batches, [](const Slice& batch) { return protocol::BatchView::parse(batch)->is_purged(); });
}

// Returns the step that a follower takes instead of `step` to account for compaction.
replication::FollowerStep Partition::mind_compaction(const replication::FollowerStep& step,
                                                     std::int64_t leader_start,
                                                     std::int64_t leader_watermark) const {
  const replication::StartOver anew{std::max(leader_start, log_->log_start())};
  if (const auto* truncate = std::get_if<replication::TruncateLog>(&step)) {
    const bool drops_all = log_->config().compaction && truncate->offset == log_->log_start();
    if (drops_all || truncate->offset < log_->compaction().reach) return anew;
  }

  // The leader assumes that a follower with an empty log has missed nothing. But an empty log may
  // still remember an open transaction whose batches were deleted.
  const bool begins_copy = std::holds_alternative<replication::AppendRecords>(step) &&
                           log_->config().compaction && log_->log_start() == log_->log_end() &&
                           log_->log_end() < leader_watermark;
  if (begins_copy && !log_->producers().transactions().unstable_producers().empty()) return anew;
  return step;
}

}  // namespace faultline
