// What happened in a run of a service with ZooKeeper's semantics: the transactions that were committed, and what each session
// saw.
//
// Each response and each event has a zxid, which places it among the transactions. So the checker needs no search: it compares
// what a client saw with the tree at that zxid. Whether writes took effect in an order that fits real time is a question for
// checkers/linearizability.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace faultline::coordination {

using Zxid = std::int64_t;
using SessionId = std::int64_t;

/// With the numbers of the wire.
enum class EventType : std::uint8_t { created = 1, deleted, data_changed, children_changed };

/// A znode was created, deleted or set. The checker derives the changes of its parent's children.
struct Change {
  EventType type = EventType::created;
  std::string path{};
  SessionId owner = 0;    // of an ephemeral znode that is created
  bool is_public = true;  // else the sessions that watch may not read it

  bool operator==(const Change&) const = default;
};

struct Transaction {
  Zxid zxid = 0;
  Time at{};  // when the first server applied it
  std::vector<Change> changes{};
  SessionId ended = 0;  // the session that it ends
  bool is_expiry = false;
};

enum class Watch : std::uint8_t { none, data, exists, children, persistent, recursive };

/// One thing that came to a client.
struct Step {
  enum class Kind : std::uint8_t {
    connected,
    event,
    // Responses.
    read,      // exists or getData
    listed,    // getChildren
    numbered,  // a sequential create that succeeded
    restored,  // setWatches
    other,
  };

  Kind kind = Kind::other;
  std::optional<std::uint32_t> operation{};  // its index among the operations of the run, for a witness
  Time sent{};                               // the request; of `connected`: when the quorum gave the session to this connection
  Time at{};
  Zxid zxid = 0;  // of an event that a restored watch has missed: -1
  std::string path{};
  std::optional<Zxid> mzxid{};          // of `read` and `listed`; nothing: there was no such znode
  std::vector<std::string> children{};  // of `listed`, sorted
  Watch watch = Watch::none;            // that the response has set
  EventType event = EventType::created;
  SessionId session = 0;  // of `connected`
};

struct SessionHistory {
  std::string client{};
  SessionId id = 0;
  Duration timeout{};
  std::vector<Step> steps{};  // in the order of the wire
};

/// A client has written to a resource that a lock protects, and the resource has accepted that.
struct GuardedWrite {
  std::string client{};
  std::string lock{};  // the client's znode
  Zxid acquired = 0;   // the zxid at which it saw that it held the lock
  std::uint32_t operation = 0;
};

struct History {
  std::vector<Transaction> transactions{};  // by zxid
  std::vector<SessionHistory> sessions{};
  std::vector<GuardedWrite> guarded_writes{};  // in the order in which they were accepted
  bool has_true_clocks = true;                 // no server's clock ran at a wrong rate
};

}  // namespace faultline::coordination
