#include "broker/fetch_cache/session_cache.h"

#include <algorithm>
#include <tuple>

#include "base/check.h"
#include "base/sort.h"

namespace faultline::fetch_cache {

SessionId SessionCache::open(std::uint32_t sample, const Owner& owner, bool has_topic_ids,
                             std::size_t bytes, Time now) {
  // Close the follower's other sessions. A follower has only one fetcher for each leader, and it
  // cannot close a session whose first response was lost.
  for (auto next = sessions_.begin(); owner.replica >= 0 && next != sessions_.end();) {
    const auto& [id, session] = *next++;
    if (session.owner.replica == owner.replica && session.owner.principal == owner.principal)
      end(id);
  }

  if (!make_capacity(1, bytes, bytes, now)) return no_session;
  auto id = static_cast<SessionId>(sample % INT32_MAX) + 1;
  while (sessions_.contains(id) || std::ranges::count(ended_, id) > 0) id = id % INT32_MAX + 1;
  sessions_[id] = {.owner = owner,
                   .has_topic_ids = has_topic_ids,
                   .bytes = bytes,
                   .opened_at = now,
                   .used_at = now};
  bytes_ += bytes;
  return id;
}

Verdict SessionCache::resume(SessionId id, std::int32_t epoch, const Owner& owner,
                             bool has_topic_ids, Time now) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end() || found->second.closed || found->second.owner != owner)
    return Verdict::not_found;
  Session& session = found->second;
  // A client may send its next request only after it has received a response, so no epoch is valid
  // while a request is in progress.
  if (session.busy || session.epoch != epoch) return Verdict::wrong_epoch;
  if (session.has_topic_ids != has_topic_ids) return Verdict::wrong_topic_naming;

  session.epoch = next_epoch(epoch);
  session.used_at = now;
  session.busy = true;
  return Verdict::accepted;
}

bool SessionCache::resize(SessionId id, std::size_t bytes, Time now) {
  Session& session = sessions_.at(id);
  ENSURE(session.busy);
  if (bytes > session.bytes && !make_capacity(0, bytes - session.bytes, bytes, now)) return false;
  bytes_ = bytes_ - session.bytes + bytes;
  session.bytes = bytes;
  return true;
}

void SessionCache::release(SessionId id) {
  Session& session = sessions_.at(id);
  ENSURE(session.busy);
  session.busy = false;
  if (session.closed) erase(id);
}

void SessionCache::close(SessionId id, const Owner& owner) {
  const auto found = sessions_.find(id);
  if (found != sessions_.end() && found->second.owner == owner) end(id);
}

// Evicts idle sessions first, starting with the session that has been idle longest. Then evicts old
// sessions smaller than `claimant_bytes`, smallest first, because a large session saves more.
// Evicts nothing if these evictions would not free enough capacity.
bool SessionCache::make_capacity(std::size_t more_sessions, std::size_t more_bytes,
                                 std::size_t claimant_bytes, Time now) {
  std::size_t sessions = sessions_.size() + more_sessions;
  std::size_t bytes = bytes_ + more_bytes;
  const auto fits = [&] { return sessions <= limits_.sessions && bytes <= limits_.bytes; };
  if (fits()) return true;

  // An idle session ranks as if it were empty.
  std::vector<std::tuple<std::size_t, Time, SessionId>> victims;
  for (const auto& [id, session] : sessions_) {
    const bool is_idle = now - session.used_at >= eviction_age;
    const bool is_outranked =
        now - session.opened_at >= eviction_age && session.bytes < claimant_bytes;
    if (!session.busy && (is_idle || is_outranked))
      victims.emplace_back(is_idle ? 0 : session.bytes, session.used_at, id);
  }
  sort_range(victims);

  std::size_t needed = 0;
  for (; needed < victims.size() && !fits(); ++needed) {
    --sessions;
    bytes -= sessions_.at(std::get<SessionId>(victims[needed])).bytes;
  }
  if (!fits()) return false;

  for (std::size_t i = 0; i < needed; ++i) end(std::get<SessionId>(victims[i]));
  return true;
}

void SessionCache::end(SessionId id) {
  Session& session = sessions_.at(id);
  if (std::exchange(session.closed, true)) return;
  ended_.push_back(id);
  if (!session.busy) erase(id);
}

void SessionCache::erase(SessionId id) {
  bytes_ -= sessions_.at(id).bytes;
  sessions_.erase(id);
}

}  // namespace faultline::fetch_cache
