// SessionCache: which fetch sessions a broker keeps, who may use each, and in which epoch (KIP-227). Pure; it knows how large a
// session is, but not its partitions.
//
// A session is only an optimisation: a client that has lost its session names all of its partitions again. So the cache declines
// or evicts when it is full, and nothing waits for it. Unlike Kafka's, a session belongs to the principal that has made it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"

namespace faultline::fetch_cache {

using SessionId = std::int32_t;
inline constexpr SessionId no_session = 0;

/// The session epochs of requests that name all of their partitions. Both close the session that the request names.
inline constexpr std::int32_t opening_epoch = 0;   // asks for a new session
inline constexpr std::int32_t closing_epoch = -1;  // asks for no new session
/// Returns the epoch that follows `epoch`. It wraps around to 1.
constexpr std::int32_t next_epoch(std::int32_t epoch) { return epoch == INT32_MAX ? 1 : epoch + 1; }

/// A session is safe from eviction until it has this age, as in Kafka.
inline constexpr Duration eviction_age = std::chrono::minutes(2);

struct Owner {
  std::string principal;
  std::int32_t replica = -1;       // the replica id, if the owner is a follower
  std::int64_t broker_epoch = -1;  // another incarnation of a follower has other logs

  bool operator==(const Owner&) const = default;
};

struct Limits {
  std::size_t sessions = 0;
  std::size_t bytes = 0;  // the total for all sessions
};

enum class Verdict : std::uint8_t { accepted, not_found, wrong_epoch, wrong_topic_naming };

/// A session is *busy* from open() or resume() until release(). A busy session is not evicted. If it is closed, it counts
/// against the limits until it is released, because its request still has the memory.
class SessionCache {
 public:
  explicit SessionCache(const Limits& limits) : limits_(limits) {}

  /// Makes a busy session with the first free id from `draw` on. A follower's other sessions are closed.
  /// Returns: no_session if there is no capacity for it.
  SessionId open(std::uint32_t draw, const Owner& owner, bool has_topic_ids, std::size_t bytes, Time now);
  /// Checks an incremental request, and makes the session busy if the request is accepted. Another
  /// owner's session counts as not found.
  Verdict resume(SessionId id, std::int32_t epoch, const Owner& owner, bool has_topic_ids, Time now);
  /// Requires: the session is busy. Returns: whether there is capacity for the new size; if not, nothing has changed.
  bool resize(SessionId id, std::size_t bytes, Time now);
  /// Requires: the session is busy.
  void release(SessionId id);
  /// Does nothing unless the session exists and is that owner's.
  void close(SessionId id, const Owner& owner);

  /// The sessions that were closed or evicted since the last call.
  std::vector<SessionId> take_ended() { return std::exchange(ended_, {}); }
  std::size_t session_count() const { return sessions_.size(); }
  std::size_t bytes() const { return bytes_; }

 private:
  struct Session {
    Owner owner;
    bool has_topic_ids = false;
    std::size_t bytes = 0;
    Time opened_at;
    Time used_at;
    std::int32_t epoch = 1;  // the epoch that the next request must have
    bool busy = true;
    bool closed = false;
  };

  bool make_capacity(std::size_t more_sessions, std::size_t more_bytes, std::size_t claimant_bytes, Time now);
  void end(SessionId id);
  void erase(SessionId id);

  const Limits limits_;
  std::map<SessionId, Session> sessions_;
  std::size_t bytes_ = 0;
  std::vector<SessionId> ended_;
};

}  // namespace faultline::fetch_cache
