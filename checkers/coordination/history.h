// A History records a run of a service with ZooKeeper's semantics. It holds the observations of
// each session, and the committed transactions if the servers could be looked into.
//
// Each response and each event has a zxid, which orders it relative to the transactions. The
// checker therefore needs no search: it compares what a client saw with the tree at that zxid. The
// real-time order of writes is checked separately, by checkers/linearizability.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace faultline::coordination {

using Zxid = std::int64_t;
using SessionId = std::int64_t;

/// The values are those of the wire protocol.
enum class EventType : std::uint8_t { created = 1, deleted, data_changed, children_changed };

/// The creation, deletion or update of a znode. The checker derives the resulting changes to the
/// parent's child list.
struct Change {
  EventType type = EventType::created;
  std::string path{};
  SessionId owner = 0;    // The owner is set when an ephemeral znode is created.
  bool is_public = true;  // Whether the watching sessions may read the znode.

  // Only the changes of a request have the following fields.
  std::string data{};
  bool is_prefix = false;  // A sequential create got no response, so the name's number is unknown.
  bool expires = false;  // The servers delete the znode themselves: a container, or one with a TTL.

  bool operator==(const Change&) const = default;
};

struct Transaction {
  Zxid zxid = 0;
  Time at{};  // The time when the first server applied the transaction.
  std::vector<Change> changes{};
  SessionId ended = 0;  // The session that the transaction ends.
  bool is_expiry = false;
};

enum class Watch : std::uint8_t { none, data, exists, children, persistent, recursive };

/// One message that a client received: a connect response, a watch event or another response.
struct Step {
  enum class Kind : std::uint8_t {
    connected,
    event,
    // Responses.
    read,      // An exists or getData call.
    listed,    // getChildren
    numbered,  // A sequential create that succeeded.
    restored,  // setWatches
    closed,    // closeSession
    other,
  };

  Kind kind = Kind::other;
  /// The step's index among the operations of the run, for use in a witness.
  std::optional<std::uint32_t> operation{};
  /// When the request was sent. For `connected`, when the quorum gave the session to this
  /// connection, or an earlier time if that is unknown.
  Time sent{};
  Time at{};
  Zxid zxid = 0;  // The zxid is -1 for a missed event that is delivered when its watch is restored.
  std::string path{};
  /// The znode's mzxid in a `read` or `listed` step. It is unset if the znode did not exist.
  std::optional<Zxid> mzxid{};
  std::vector<std::string> children{};  // The sorted children in a `listed` step.
  Watch watch = Watch::none;            // The watch that the response has set.
  EventType event = EventType::created;
  SessionId session = 0;  // The session id in a `connected` step.
  std::string request{};  // ZooKeeper's name of the request, such as "setData".
  std::string error{};
  std::optional<std::string> data{};  // What getData has returned.
  /// What the request has changed. For a request without a response, what it may have changed.
  std::vector<Change> changes{};

  bool is_response() const { return kind != Kind::connected && kind != Kind::event; }
};

struct SessionHistory {
  std::string client{};
  SessionId id = 0;
  Duration timeout{};
  std::vector<Step> steps{};  // The steps in their order on the wire.
  /// The requests that got no response. Their `at` is when the client gave up.
  std::vector<Step> unanswered{};
  std::optional<Time> expired_at{};  // When the client learned that its session had expired.
};

/// A write that a lock-protected resource has accepted from a client.
struct GuardedWrite {
  std::string client{};
  std::string lock{};  // The client's lock znode.
  Zxid acquired = 0;   // The zxid at which the client saw that it held the lock.
  std::uint32_t operation = 0;
  Time at{};
  /// The write's own zxid if the resource is a znode, as for the leader of an election.
  Zxid zxid = 0;
};

struct History {
  std::vector<Transaction> transactions{};  // The transactions, sorted by zxid.
  std::vector<SessionHistory> sessions{};
  /// The guarded writes in the order in which they were accepted.
  std::vector<GuardedWrite> guarded_writes{};
  bool has_true_clocks = true;  // Whether every server's clock ran at the correct rate.
  /// If false, `transactions` is empty, and the tree is known only as far as clients have seen it.
  bool has_transactions = true;
  /// Whether the steps say what they have changed, for all writers of the paths that were read.
  bool has_requests = false;
  Duration clock_lag{};  // A step may have happened this much later than its time says.
};

}  // namespace faultline::coordination
