// ShareLog follows each record through a program's share groups (KIP-932): who held it, how each
// hold ended, and whether the brokers will deliver it again. Pure.
//
// A broker tells no member that it has given a record up. So a record is finished when a response
// confirms its acknowledgement, or when its group's start offset has passed it (share_admin.h).
#pragma once

#include "app/trace/trace_view.h"
#include "broker/protocol/messages/share_fetch.h"

namespace faultline::harness {

struct Exchange;

/// An acknowledgement of the offsets from `first` to `last`, both included.
struct ShareAck {
  enum class Effect : std::uint8_t { unknown, applied, refused };

  std::string partition;
  std::int64_t first = 0;
  std::int64_t last = 0;
  protocol::AcknowledgeType type{};
  Effect effect = Effect::unknown;  // As the broker's own response shows it.
  protocol::ErrorCode error{};      // The error that the program received.

  bool is_final() const;
  /// Returns a word such as "accepted".
  std::string_view verb() const;
};

/// What only a request of a share group has.
struct SharePart {
  std::string group{};
  std::string member{};
  std::size_t connection = 0;
  bool closes_session = false;
  std::vector<std::string> partitions{};  // Those that the request names.
  std::vector<ShareAck> acks{};
  Duration lock{};  // Of the records in its response.
};

/// The defaults are those of Apache Kafka, except for the two that share_admin.h sets.
struct ShareSettings {
  std::int64_t attempts_max = 5;
  bool starts_at_end = false;
  bool reads_aborted = false;
};

class ShareLog {
 public:
  using Seen = TraceView<const RunTrace, const ProcessTrace>;

  enum class Fate : std::uint8_t {
    open,
    acknowledged,  // The program has accepted or rejected it.
    given_up,      // Its attempts are used up, and the program itself has ended each of them.
    exhausted,     // Its attempts are used up, and a fault has taken at least one.
    dropped,       // The start offset has passed it, although it had attempts left.
  };

  /// Takes a request that is about to leave. Requires: it keeps its address, as does `fetch`.
  void add_request(const Exchange& request);
  /// Takes the records that a broker has locked for a member, who may never see them.
  void add_delivery(const Exchange& fetch, Time now);
  /// Takes a ShareFetch whose connection has ended before its response.
  void add_lost_fetch(const Exchange& fetch, Time now);
  void end_connection(std::size_t connection, Time now);
  void note_start_offset(const std::string& group, const std::string& partition,
                         std::int64_t offset, Time now);

  bool reads(const std::string& partition) const;
  bool is_finished(const Receipt& receipt) const;
  /// Returns whether a process that still runs has received the record last.
  bool is_held(const Receipt& receipt, const ProcessTrace& processes) const;
  /// Returns whether the program has tried to accept or to reject the record.
  bool has_final_ack(const Receipt& receipt) const;
  /// Returns whether the first lock of the record's last delivery may still run.
  bool is_locked(const Receipt& receipt, Time now) const;
  Fate fate_of(const FedRecord& record, Seen seen) const;
  /// Requires: reads(receipt.queue), as do the next two.
  ShareSettings settings_for(const Receipt& receipt) const;

  void add_steps(const FedRecord& record, Seen seen, Steps& steps) const;
  /// Adds the last delivery of an unfinished record, if the program keeps renewing its lock.
  void add_stall_steps(const FedRecord& record, Seen seen, Steps& steps) const;

  std::map<std::string, ShareSettings> settings;  // The key is the group.
  std::map<std::string, std::string> group_of;    // The last one that has subscribed to each topic.
  std::size_t connections = 0;                    // The number of the last connection.

 private:
  struct SentAck {
    const Exchange* request;
    const ShareAck* ack;
  };
  /// One delivery of one record.
  struct Hold {
    const Exchange* fetch;
    std::int64_t attempt;  // The broker's count, which a new leader may lower.
    Time began;
    std::vector<SentAck> acks{};  // Without renewals.
    std::vector<SentAck> renewals{};

    Time expiry() const;
  };
  struct HoldEnd {
    Time at;
    bool is_by_fault;
    std::string_view text{};  // Empty if another step shows it.
  };
  struct LostFetch {
    std::size_t start;
    std::size_t connection;
    std::string group;
    Time sent;
    Time ended;
  };

  std::span<const Hold> holds_of(const Receipt& receipt) const;
  const std::string& group_for(const Receipt& receipt) const;
  bool is_confirmed(const Receipt& receipt) const;
  /// Returns when the start offset was first seen behind the record.
  std::optional<Time> passed_at(const Receipt& receipt) const;
  bool may_have_acquired(const LostFetch& fetch, const Receipt& receipt) const;
  /// Returns the first event that has ended the hold at this index of holds_of().
  HoldEnd end_of(const Receipt& receipt, std::size_t index, Seen seen) const;

  std::map<std::string, std::map<std::int64_t, std::vector<Hold>>> holds_;  // By partition, offset.
  /// For each group and partition, when each start offset was first seen.
  std::map<std::pair<std::string, std::string>, std::map<std::int64_t, Time>> start_offsets_;
  std::map<std::size_t, Time> connection_ends_;
  /// The partitions that a connection's requests have named. A session names each only once.
  std::map<std::size_t, std::set<std::string>> partitions_of_;
  std::map<std::string, std::set<Time>> session_ends_;  // When each member has closed a session.
  std::vector<LostFetch> lost_fetches_;
};

}  // namespace faultline::harness
