// ShareLog follows each record through a program's share groups (KIP-932): who held it, how each
// hold ended, and whether the brokers will deliver it again. Pure.
//
// It has two sources. The proxy shows what the program sent and received. The partition's leader
// shows what no response has: each lock, also if the response was lost, the event that ended it,
// and the stored start offset. A record is finished when a response confirms its acknowledgement,
// or when that start offset has passed it.
#pragma once

#include "app/trace/trace_view.h"
#include "broker/share/observation.h"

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
  std::int32_t broker = 0;
  std::size_t connection = 0;
  bool closes_session = false;
  std::vector<std::string> partitions{};  // Those that the request names.
  std::vector<ShareAck> acks{};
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

  /// One partition of one group, on one broker.
  struct Leader {
    std::string group;
    std::string partition;
    std::int32_t broker = 0;

    auto operator<=>(const Leader&) const = default;
  };

  /// Takes a request that is about to leave. Requires: it keeps its address, as does `fetch`.
  void add_request(const Exchange& request);
  /// Takes a response with records, which the program may still fail to receive.
  void add_delivery(const Exchange& fetch);
  /// Call this when a fault gives an error to a request of the connection.
  void note_error(std::size_t connection, Time now);
  /// Call this if the program's side is the first to end a connection. `is_overdue` says that a
  /// request has no response, although the time that it allows the broker to wait is over.
  void close_connection(std::size_t connection, Time now, bool is_overdue);
  /// Takes a decision of a leader, and its window after that decision.
  void observe(const Leader& leader, const share::Decision& decision, const share::Window& window,
               const share::Rules& rules, Time now);
  void end_broker(std::int32_t broker, Time now);

  bool reads(const std::string& partition) const;
  bool is_finished(const Receipt& receipt) const;
  /// Returns whether a process that still runs has received the record last.
  bool is_held(const Receipt& receipt, const ProcessTrace& processes) const;
  /// Returns whether the program has tried to accept or to reject the record.
  bool has_final_ack(const Receipt& receipt) const;
  /// Returns whether the record is locked. A renewal does not extend that time.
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
  struct HoldEnd {
    enum class Cause : std::uint8_t { finished, released, expired, session, leader, log_start };

    Cause cause;
    Time at;
    std::size_t connection;  // The one that the member's session had.
    bool was_last_attempt;
  };
  /// One lock of one record.
  struct Hold {
    std::string group;
    std::string member;
    std::int32_t broker;
    std::size_t start;     // The member's process.
    std::int64_t attempt;  // The broker's count, which a new leader may lower.
    Time began;
    Duration lock;
    const Exchange* fetch = nullptr;  // It is null if the response has not reached the proxy.
    std::vector<SentAck> acks{};      // Without renewals.
    std::vector<SentAck> renewals{};
    std::optional<HoldEnd> end{};
  };
  struct Session {
    std::size_t start;
    std::size_t connection;
    std::set<Time> closed{};  // When the member has sent the requests that closed its sessions.
  };
  struct Close {
    Time at;
    bool is_overdue;
  };
  struct Led {
    std::map<std::int64_t, std::size_t> locked;  // For each offset, the index of its hold.
    std::map<std::uint64_t, std::int64_t> unstored_starts;  // By the window's version.
  };

  void add_holds(const Leader& leader, const share::Decision& decision, Duration lock, Time now);
  void end_holds(const Leader& leader, const share::Decision& decision, const share::Window* window,
                 std::int64_t attempts_max, Time now);
  void note_start_offset(const Leader& leader, const share::Window& window, bool is_load, Time now);

  std::span<const Hold> holds_of(const Receipt& receipt) const;
  const std::string& group_for(const Receipt& receipt) const;
  bool is_confirmed(const Receipt& receipt) const;
  /// Returns when the stored start offset passed the record.
  std::optional<Time> passed_at(const Receipt& receipt) const;
  /// These three require: the hold has ended. The first returns when the program sent the request
  /// that closed its session.
  std::optional<Time> session_closed_at(const Hold& hold) const;
  bool was_ended_by_fault(const Hold& hold, Seen seen) const;
  /// Returns an empty text if another step shows the end.
  std::string_view end_text(const Hold& hold, Seen seen) const;

  std::map<std::string, std::map<std::int64_t, std::vector<Hold>>> holds_;  // By partition, offset.
  std::map<Leader, Led> led_;
  /// For each group and partition, when each start offset was first stored.
  std::map<std::pair<std::string, std::string>, std::map<std::int64_t, Time>> start_offsets_;
  std::map<std::pair<std::string, std::int32_t>, Session> sessions_;  // By member and broker.
  std::map<std::size_t, Close> closed_connections_;
  std::map<std::size_t, std::set<Time>> injected_errors_;  // By connection.
};

}  // namespace faultline::harness
