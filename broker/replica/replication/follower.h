// Follower: the rules by which a replica copies its leader's log. They say what to fetch, and what
// to do with a response.
//
//   - A response counts only if leader epoch and fetch offset are still those of the request: a
//     late response, from before an election or a truncation, is about another log, or fences an
//     epoch that is over (KAFKA-7786).
//   - A diverging log is truncated where the epochs diverge, and never at another offset: not at
//     the follower's own watermark (KIP-101), and not at the end of an epoch that the follower has
//     never had (KIP-279). In that case it truncates to the end of the epoch before it, and asks
//     again.
//   - A log whose records were all deleted is compared like any other: an uncleanly elected
//     leader's log may end before this one starts, and the follower must not miss what the leader
//     appends up to there.
//   - A log that is empty after a cut notes its leader's epoch, so that the next leader has an
//     epoch to compare. If a crash comes before the note, the log starts over where the leader's
//     log starts.
//   - A cut, of files and directory, is durable before the next fetch, since that tells the leader
//     the new log end.
//   - A cut comes before the response's high watermark is taken over: that is about the leader's
//     records.
//   - If the leader's log starts after the follower's end, the leader has deleted records that the
//     follower lacks: the follower drops everything and starts over there. If a fetch is out of
//     range for another reason, the follower fetches again; it never truncates to the leader's end.
//   - A leader whose log starts inside a batch does not know any more where its first epoch began,
//     and a follower may have diverged before that. If the follower would keep only records that
//     the leader has deleted, or the leader's batch does not fit its end, it starts over there,
//     too.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "broker/replica/replication/epoch_cache.h"

namespace faultline::replication {

/// The follower's own log, which is durable to its end when it fetches.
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
/// The leader has a newer epoch. Fetching goes on when the metadata have it too, with another
/// Follower.
struct AwaitMetadata {};
using FollowerStep =
    std::variant<IgnoreResponse, AppendRecords, TruncateLog, StartOver, FetchAgain, AwaitMetadata>;

class Follower {
 public:
  /// There is one Follower per leader epoch. Before the first fetch, do what first_step() says.
  Follower(std::int32_t leader_epoch, std::int64_t high_watermark);

  FollowerStep first_step(const FollowerLog& log) const;
  bool awaits_metadata() const { return awaits_metadata_; }
  /// Requires: !awaits_metadata().
  FetchPosition position(const FollowerLog& log) const;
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

/// The leader epoch by which the controller compares this log with others, to find the most
/// complete one; no_epoch: the log has no records of any epoch.
std::int32_t epoch_held(const FollowerLog& log, std::int64_t high_watermark);

/// Returns the offset to which a follower truncates its log, given the epoch end `leaders` from the
/// leader's response. The result is at most log.end, and is below log.start if no record can stay.
/// If the follower has no records of that epoch, the next fetch may require a further truncation.
std::int64_t truncation_point(const EpochEnd& leaders, const FollowerLog& log);

}  // namespace faultline::replication
