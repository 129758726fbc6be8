#include "broker/replica/replication/follower.h"

#include <algorithm>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/replica/replication/fetch_check.h"
#include "broker/replica/replication/leader.h"

namespace faultline::replication {
namespace {

// Returns whether this log has records below `end`, and the leader has deleted all of them.
bool all_deleted(std::int64_t end, const FetchResult& response, const FollowerLog& log) {
  return log.start < response.log_start && end <= response.log_start;
}

// An empty log without an epoch cannot be compared with the leader's log. Such a log results from a
// crash after a truncation and before the epoch is recorded.
bool cannot_be_compared(const FollowerLog& log) {
  return notes_epoch_after_cut(log) && !log.epochs.latest();
}

}  // namespace

Follower::Follower(std::int32_t leader_epoch, std::int64_t high_watermark)
    : leader_epoch_(leader_epoch), high_watermark_(high_watermark) {}

FollowerStep Follower::first_step(const FollowerLog& log) const {
  // Known bug: before KIP-101 a follower truncated to its own high watermark, and did not ask the
  // leader.
  if (bug(bugs::kip_101) && high_watermark_ < log.end) return TruncateLog{high_watermark_};
  return FetchAgain{};
}

FetchPosition Follower::position(const FollowerLog& log) const {
  if (bug(bugs::kip_101) || stopped_asking_) return {leader_epoch_, log.end, -1};
  return {leader_epoch_, log.end, log.epochs.last_written(log.start, log.end).value_or(-1)};
}

FollowerStep Follower::check(const FetchPosition& asked, const FetchResult& response,
                             const FollowerLog& log) {
  bool late = asked.leader_epoch != leader_epoch_ || asked.fetch_offset != log.end;
  if (late) reachable(probes::fetch_answer_late);
  if (bug(bugs::kafka_7786)) late = false;
  if (late) return IgnoreResponse{};

  const bool tells_start = response.kind == FetchResult::Kind::records ||
                           response.kind == FetchResult::Kind::out_of_range;
  if (tells_start && cannot_be_compared(log)) return StartOver{response.log_start};

  switch (response.kind) {
    case FetchResult::Kind::records: {
      const bool does_not_fit = response.first_offset.value_or(log.end) < log.end;
      if (does_not_fit && all_deleted(log.end, response, log)) return StartOver{response.log_start};
      return AppendRecords{};
    }
    case FetchResult::Kind::diverging: {
      std::int64_t point = truncation_point(response.diverging, log);
      // Known bug: before KIP-279 the response did not name its epoch. The follower assumed that
      // the response described the requested epoch, and did not ask again.
      if (bug(bugs::kip_279)) {
        point = std::min(response.diverging.end_offset, log.end);
        stopped_asking_ = true;
      }
      if (all_deleted(point, response, log)) return StartOver{response.log_start};
      if (point < log.start) return StartOver{point};
      return TruncateLog{point};
    }
    case FetchResult::Kind::out_of_range:
      if (response.log_start > log.end) return StartOver{response.log_start};
      return FetchAgain{};
    case FetchResult::Kind::fenced_leader_epoch: awaits_metadata_ = true; return AwaitMetadata{};
    case FetchResult::Kind::other_error: return FetchAgain{};
  }
  return FetchAgain{};
}

void Follower::appended(std::int64_t log_end, std::int64_t leader_watermark) {
  high_watermark_ = std::max(high_watermark_, std::min(leader_watermark, log_end));
  ENSURE(high_watermark_ <= log_end);
}

void Follower::truncated(std::int64_t log_end) {
  high_watermark_ = std::min(high_watermark_, log_end);
}

bool notes_epoch_after_cut(const FollowerLog& log) {
  // With this bug, leaders do not record their epochs either, so they would not know this epoch.
  if (bug(bugs::kafka_7415)) return false;
  return log.start == log.end && log.end > 0;
}

std::int32_t epoch_held(const FollowerLog& log, std::int64_t high_watermark) {
  // A log can be empty because its records were deleted, or because no records have arrived since a
  // truncation. In the second case, its epoch describes records that only other replicas have.
  const bool awaits_records = log.start == log.end && high_watermark < log.end;
  return awaits_records ? no_epoch : log.epochs.last_written(log.start, log.end).value_or(no_epoch);
}

std::int64_t truncation_point(const EpochEnd& leaders, const FollowerLog& log) {
  const EpochEnd own = log.epochs.end_offset_for(leaders.epoch, log.end);
  // If `own` is undefined, the leader's epoch is above all epochs of this log, so the leader may
  // have all records of this log.
  const std::int64_t own_end = own == EpochEnd() ? log.end : own.end_offset;
  if (own.epoch != leaders.epoch && own != EpochEnd()) {
    reachable(probes::epoch_unknown_to_follower);
    return std::min(own_end, log.end);
  }
  return std::min({leaders.end_offset, own_end, log.end});
}

}  // namespace faultline::replication
