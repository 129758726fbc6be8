// What the members of share groups (KIP-932) sent and received. It is a part of the LogHistory,
// whose sends and polls say which records the partitions have. checkers/shares/ checks it.
//
// The history has each request as it went over the wire, retries included, because a fetch whose
// response is lost uses up a delivery attempt too. All times come from the one clock of the
// LogHistory. A `sent` may be too early and an `ended` too late, but never the reverse.
// The file format is in docs/reference/history-format.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/history_terms.h"

namespace faultline::checkers {

/// The values are those of the wire protocol.
enum class ShareAckType : std::uint8_t { gap, accept, release, reject, renew };

struct ShareAck {
  std::int64_t offset = 0;
  ShareAckType type = ShareAckType::accept;
};

/// One offset of an acquired range.
struct ShareDelivery {
  std::int64_t offset = 0;
  std::int32_t count = 1;  // The delivery count.
  /// Unset if the response has no record there, as at a transaction marker or after compaction.
  std::optional<std::int64_t> value{};
};

/// What a request and its response say about one partition.
struct SharePart {
  PartitionIndex partition{};
  std::vector<ShareAck> acks{};
  /// `fail` is only for errors that precede any change: INVALID_RECORD_STATE, INVALID_REQUEST, and
  /// those of sessions and authorization. NOT_LEADER_OR_FOLLOWER and timeouts are indefinite.
  Outcome ack_outcome = Outcome::indefinite;
  std::string ack_error{};  // Kafka's name of the error, such as "INVALID_RECORD_STATE".
  std::string fetch_error{};
  std::vector<ShareDelivery> delivered{};  // In the order of the response.
};

/// One ShareFetch or ShareAcknowledge.
struct ShareRequest {
  std::int32_t process = 0;  // A key of Names::processes.
  std::string member{};      // The member id.
  std::int32_t broker = 0;
  std::int32_t session_epoch = 0;  // 0 opens a session, and -1 closes it.
  bool fetches = false;            // Whether the request may acquire records.
  std::int32_t record_limit = 0;   // MaxRecords in the mode `record_limit`, and otherwise 0.
  Time sent{};
  std::optional<Time> ended{};  // When the response came, or when the member stopped waiting.
  /// `ok`: a response without a top-level error. `fail`: the request has certainly done nothing.
  Outcome outcome = Outcome::indefinite;
  std::string error{};
  /// For a fetch, every partition of the session, whether or not the request names it.
  std::vector<SharePart> parts{};
};

/// Something that a member has done besides its requests. Only reports use it.
struct ShareMemberEvent {
  enum class Kind : std::uint8_t { crashed, paused, resumed };

  Kind kind = Kind::crashed;
  std::int32_t process = 0;
  Time at{};
};

/// A successful DescribeShareGroupOffsets for one partition. -1 means that the broker had no value.
struct ShareProgress {
  PartitionIndex partition{};
  std::int64_t start_offset = -1;
  std::int64_t lag = -1;
  Time sent{};
  Time ended{};
};

/// One attempt to alter the start offset. For a deletion, `offset` is where the group starts anew.
struct ShareReset {
  PartitionIndex partition{};
  std::int64_t offset = 0;
  Outcome outcome = Outcome::indefinite;
  Time sent{};
  Time ended{};
};

/// A record of the dead-letter topic (KIP-1191). All but `value` and `read_at` is from its headers.
struct ShareDeadLetter {
  PartitionIndex partition{};
  std::int64_t offset = 0;
  std::int32_t count = 0;
  std::optional<std::int64_t> value{};  // Set if the dead letter has a copy of the record.
  Time read_at{};
};

struct ShareSubscription {
  PartitionIndex partition{};
  std::int64_t from = 0;  // The group must finish each record from this offset on.
  /// Whether the log may lose committed records, or the group its state. Any record may then come
  /// again, and only those that the log has at the end must be finished.
  bool may_lose_records = false;
};

struct ShareGroupHistory {
  // The group's settings, which must not change during the run.
  std::string name{};
  std::vector<ShareSubscription> partitions{};
  Duration lock_duration{};
  std::int32_t delivery_limit = 5;
  bool read_committed = false;
  /// Whether the broker promises a dead letter in spite of faults. Apache Kafka does not.
  bool promises_dead_letters = false;
  /// While no fault is active, how long a broker may still work on a request that its member has
  /// given up. It includes the longest wait of a fetch.
  Duration request_linger{};

  /// Set if the run ended with a drain, to the drain's end. In a drain no fault is active and
  /// nothing is produced. Members accept what they get, until the lag is 0 or until fetches have
  /// returned nothing for longer than a lock lasts.
  std::optional<Time> drained_at{};
  /// Whether the group has a dead-letter topic, and it was read to its end after the drain.
  bool has_all_dead_letters = false;

  std::vector<ShareRequest> requests{};  // In the order in which they were sent.
  std::vector<ShareMemberEvent> member_events{};
  std::vector<ShareProgress> progress{};
  std::vector<ShareReset> resets{};
  std::vector<ShareDeadLetter> dead_letters{};
};

/// The leader of a partition, as consecutive Metadata responses of one broker have named it. A
/// ShareFetch has no leader epoch, so only these views show that two requests had the same leader.
struct LeaderView {
  PartitionIndex partition{};
  std::int32_t broker = 0;  // The broker that was asked.
  std::int32_t leader = -1;
  std::int32_t epoch = 0;
  Time sent{};   // When the last of these requests was sent.
  Time ended{};  // When the first of these responses came.
};

struct ShareHistory {
  std::vector<ShareGroupHistory> groups{};
  std::vector<LeaderView> views{};  // In the order of `ended`.
  /// While no fault is active, how long a broker may act on older metadata than it has returned.
  Duration view_lag{};
  /// A broker's timer runs for at least this share of its duration. 0 means that nothing is known.
  std::int32_t timer_percent = 90;

  /// Adds the view of one response, or extends the broker's last view if that says the same.
  void add_view(const LeaderView& view);
};

/// Makes all times in `history` relative to `begin`.
void count_times_from(Time begin, ShareHistory& history);

}  // namespace faultline::checkers
