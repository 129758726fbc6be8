// Trimming: records are deleted because a client asks for it, because they are too old, or because
// the leader has deleted them.
//
// A deletion is permanent only after every possible next leader has applied it, so the response to
// the client waits for those replicas. Each fetch response carries the leader's log start, and is
// sent at once if that has moved. Each fetch request carries the follower's log start.
#include <algorithm>

#include "broker/replica/partition.h"

namespace faultline {

Outcome<Deletion> Partition::delete_records_before(std::int64_t offset) {
  constexpr std::int64_t up_to_watermark = -1;
  const Result<Mutex::Guard> guard = trimming_.lock();
  if (!guard) return ApiError(guard.error());
  if (!leads()) return ApiError(ErrorCode::not_leader_or_follower);
  if (config_.compacts() && !config_.deletes())
    return ApiError(ErrorCode::policy_violation, "cleanup.policy does not have 'delete'");

  const std::int32_t epoch = leader_epoch();
  const std::int64_t watermark = high_watermark();
  const std::int64_t target = offset == up_to_watermark ? watermark : offset;
  if (target < 0 || target > watermark) {
    return ApiError(ErrorCode::offset_out_of_range, "the watermark is " +
                                                        std::to_string(watermark) + ", not " +
                                                        std::to_string(offset) + " or more");
  }

  const Result<> deleted = log_->delete_records_before(target, watermark);
  if (!deleted) return ApiError(ErrorCode::kafka_storage_error, to_string(deleted.error()));
  return Deletion{target, epoch};
}

Outcome<std::int64_t> Partition::wait_deleted(const Deletion& deletion, Time deadline) {
  for (;;) {
    const replication::Leader* rules = leading();
    if (rules == nullptr || rules->leader_epoch() != deletion.leader_epoch) {
      return ApiError(ErrorCode::not_leader_or_follower,
                      "the leader has changed: the next one may still have the records");
    }
    const std::optional<std::int64_t> low = rules->low_watermark();
    if (low && *low >= deletion.offset) return *low;

    const Result<> woken = progress_.wait(deadline);
    if (woken) continue;
    if (woken.error() == Errc::timed_out) {
      return ApiError(ErrorCode::request_timed_out, "deleted here, but not yet on every replica");
    }
    return ApiError(woken.error());
  }
}

Result<> Partition::tidy(Duration producer_age) {
  const Mutex::Guard guard = TRY(trimming_.lock());
  // Before the topic's settings are in force, retention could delete records that should stay.
  if (retired_ || !configured_ || log_->fenced()) return {};

  // Producers expire sooner when there is no room for more. This age is still well above the two
  // minutes for which they retry a batch by default (delivery.timeout.ms).
  constexpr Duration age_when_full = 300s;
  log_->expire_producers(has_capacity_for_producer() ? producer_age
                                                     : std::min(producer_age, age_when_full));
  TRY(log_->apply_retention(high_watermark()));
  return log_->write_checkpoint();
}

// Deletes the records that the leader has deleted. The deletion runs in the background while
// fetching continues.
void Partition::follow_log_start(std::int64_t start) {
  if (start <= log_->log_start() || trims_) return;
  trims_ = true;
  tasks_.spawn("partition.trim", [this, start] {
    if (const Result<Mutex::Guard> guard = trimming_.lock()) {
      // After a failure the leader's next response leads to another attempt.
      static_cast<void>(log_->delete_records_before(start, std::max(start, high_watermark())));
    }
    trims_ = false;
  });
}

}  // namespace faultline
