// SessionCache tracks a broker's fetch sessions, with the owner and the epoch of each session
// (KIP-227). The cache does no I/O. It knows the size of a session, but not its partitions.
//
// A session is only an optimisation: a client that has lost its session lists all of its partitions
// again. So a full cache refuses or evicts sessions, and never makes a request wait. Unlike in
// Kafka, a session belongs to the principal that created it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "broker/catalog/counters.h"

namespace faultline::fetch_cache {

using SessionId = std::int32_t;
inline constexpr SessionId no_session = 0;

/// A full fetch request, which lists all of its partitions, has one of these two session epochs.
/// Both epochs close the session that the request names.
inline constexpr std::int32_t opening_epoch = 0;   // The client asks for a new session.
inline constexpr std::int32_t closing_epoch = -1;  // The client does not want a new session.
/// Returns the epoch that follows `epoch`. It wraps around to 1.
inline std::int32_t next_epoch(std::int32_t epoch) {
  if (epoch == opening_epoch) return first_value(counters::session_epoch, 1);
  return epoch == INT32_MAX ? 1 : epoch + 1;
}

/// A session cannot be evicted before it reaches this age, as in Kafka.
inline constexpr Duration eviction_age = std::chrono::minutes(2);

struct Owner {
  std::string principal;
  std::int32_t replica = -1;  // The replica id, if the owner is a follower.
  /// The epoch is part of the owner, because another incarnation of a follower has different logs.
  std::int64_t broker_epoch = -1;

  bool operator==(const Owner&) const = default;
};

struct Limits {
  std::size_t sessions = 0;
  std::size_t bytes = 0;  // The maximum total size of all sessions.
};

enum class Verdict : std::uint8_t { accepted, not_found, wrong_epoch, wrong_topic_naming };

/// A session is *busy* from open() or resume() until release(). A busy session is not evicted. If
/// it is closed, it counts against the limits until it is released, because its request still has
/// the memory.
class SessionCache {
 public:
  explicit SessionCache(const Limits& limits) : limits_(limits) {}

  /// Creates a busy session with the first free id at or after `sample`. If the owner is a
  /// follower, closes its other sessions. Returns no_session if the cache has no capacity.
  SessionId open(std::uint32_t sample, const Owner& owner, bool has_topic_ids, std::size_t bytes,
                 Time now);
  /// Checks an incremental request, and makes the session busy if the request is accepted. Another
  /// owner's session counts as not found.
  Verdict resume(SessionId id, std::int32_t epoch, const Owner& owner, bool has_topic_ids,
                 Time now);
  /// Requires: the session is busy. Returns: whether there is capacity for the new size; if not,
  /// nothing has changed.
  bool resize(SessionId id, std::size_t bytes, Time now);
  /// Requires: the session is busy.
  void release(SessionId id);
  /// Closes the session if it exists and belongs to `owner`.
  void close(SessionId id, const Owner& owner);

  /// Returns the sessions that were closed or evicted since the last call.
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
    std::int32_t epoch = next_epoch(opening_epoch);  // The epoch that the next request must have.
    bool busy = true;
    bool closed = false;
  };

  bool make_capacity(std::size_t more_sessions, std::size_t more_bytes, std::size_t claimant_bytes,
                     Time now);
  void end(SessionId id);
  void erase(SessionId id);

  const Limits limits_;
  std::map<SessionId, Session> sessions_;
  std::size_t bytes_ = 0;
  std::vector<SessionId> ended_;
};

}  // namespace faultline::fetch_cache
