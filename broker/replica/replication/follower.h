// `Follower` holds the rules for copying a leader's log. It decides what a replica fetches and how
// it handles each response.
//
// - A response is ignored if the leader epoch or the fetch offset has changed since the request.
//   Such a response predates an election or a truncation, so it describes a different log or fences
//   an old epoch (KAFKA-7786).
// - A diverging log is truncated exactly where the epochs diverge, never at the follower's own high
//   watermark (KIP-101). If the leader reports an epoch that the follower never had, the follower
//   truncates to the end of its own preceding epoch and asks again (KIP-279).
// - Logs are compared even if all of the follower's records were deleted. After an unclean
//   election, the leader's log may end before the follower's log starts. The follower must not miss
//   the records that the leader appends in that gap.
// - If a truncation empties the log, the follower records its leader's epoch, so that the next
//   leader has an epoch to compare. If the follower crashes before that, it starts over at the
//   leader's log start.
// - A truncation must be durable, in the files and in the directory, before the next fetch reports
//   the new log end to the leader.
// - The follower truncates before it adopts the response's high watermark, because that watermark
//   refers to the leader's records.
// - If the leader's log starts after the follower's log ends, the leader has deleted records that
//   the follower lacks. The follower discards its log and starts over at the leader's log start. If
//   a fetch is out of range for another reason, the follower retries. It never truncates to the
//   leader's log end.
// - If the leader's log starts inside a batch, the leader no longer knows where its first epoch
//   began, and a follower may have diverged earlier. The follower therefore also starts over if it
//   would keep only records that the leader has deleted, or if the leader's batch does not align
//   with the follower's log end.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "broker/replica/replication/epoch_cache.h"

namespace faultline::replication {

/// The follower's own log. The whole log is durable whenever the follower fetches.
struct FollowerLog {
  std::int64_t start = 0;
  std::int64_t end = 0;
  const EpochCache& epochs;
};

/// The position in a follower's request.
struct FetchPosition {
  std::int32_t leader_epoch = 0;
  std::int64_t fetch_offset = 0;
  std::int32_t last_fetched_epoch = -1;

  bool operator==(const FetchPosition&) const = default;
};

struct FetchResult {
  enum class Kind : std::uint8_t {
    records,
    diverging,
    out_of_range,
    fenced_leader_epoch,
    other_error
  };

  Kind kind = Kind::other_error;
  std::int64_t high_watermark = 0;
  std::int64_t log_start = 0;  // The leader's log start offset.
  EpochEnd diverging;
  std::optional<std::int64_t> first_offset;  // The offset of the first batch, if there are records.
};

struct IgnoreResponse {};
/// The driver must append any records, and then call appended().
struct AppendRecords {};
/// The driver must durably truncate the log to this offset, call truncated(), and fetch again.
struct TruncateLog {
  std::int64_t offset = 0;
};
/// The driver must durably replace the log with an empty log at this offset, call truncated(), and
/// fetch again.
struct StartOver {
  std::int64_t offset = 0;
};
/// Fetch again after a pause; newer metadata may have come by then.
struct FetchAgain {};
/// The leader has a newer epoch. Once that epoch appears in the metadata, a new `Follower` resumes
/// fetching.
struct AwaitMetadata {};
using FollowerStep =
    std::variant<IgnoreResponse, AppendRecords, TruncateLog, StartOver, FetchAgain, AwaitMetadata>;

class Follower {
 public:
  /// There is one `Follower` per leader epoch. Carry out first_step() before the first fetch.
  Follower(std::int32_t leader_epoch, std::int64_t high_watermark);

  FollowerStep first_step(const FollowerLog& log) const;
  bool awaits_metadata() const { return awaits_metadata_; }
  /// Requires: !awaits_metadata().
  FetchPosition position(const FollowerLog& log) const;
  /// Decides what the driver must do with the response to the fetch at position `asked`.
  FollowerStep check(const FetchPosition& asked, const FetchResult& response,
                     const FollowerLog& log);

  /// Reports that the log is now durable up to `log_end`. `leader_watermark` is the high watermark
  /// from the response that carried the records.
  void appended(std::int64_t log_end, std::int64_t leader_watermark);
  void truncated(std::int64_t log_end);

  std::int32_t leader_epoch() const { return leader_epoch_; }
  /// Returns the minimum of the leader's high watermark and this log's end. A truncation may lower
  /// it.
  std::int64_t high_watermark() const { return high_watermark_; }

 private:
  const std::int32_t leader_epoch_;
  std::int64_t high_watermark_;
  /// Only the known bug kip-279 sets this flag. The follower then no longer asks whether its log
  /// diverges.
  bool stopped_asking_ = false;
  bool awaits_metadata_ = false;
};

/// Returns whether, after a truncation, the follower must durably record its leader's epoch at its
/// log end before it fetches.
bool notes_epoch_after_cut(const FollowerLog& log);

/// Returns the leader epoch that the controller uses to rank this log when it looks for the most
/// complete replica. Returns `no_epoch` if the log has no records of any epoch.
std::int32_t epoch_held(const FollowerLog& log, std::int64_t high_watermark);

/// Returns the offset to which a follower must truncate its log. `leaders` is the epoch end that
/// the leader reported. The result is at most log.end, and is below log.start if no record can
/// stay. If the follower has no records of that epoch, the next fetch may require a further
/// truncation.
std::int64_t truncation_point(const EpochEnd& leaders, const FollowerLog& log);

}  // namespace faultline::replication
