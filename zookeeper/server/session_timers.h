// SessionTimers: tracks how long each session has been silent, as seen by the leader. Pure.
//
// The timers are not replicated. A new leader starts them at zero, so each session gets its whole
// timeout again. They count only the time during which the leader runs, because after a pause of
// its process, activity reports may still be waiting in its sockets.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "base/time.h"
#include "zookeeper/tree/state.h"

namespace faultline::zookeeper {

class SessionTimers {
 public:
  /// The time between two calls of take_expired() counts as at most `gap_max`.
  SessionTimers(Time now, Duration gap_max) : gap_max_(gap_max), last_check_(now) {}

  /// Requires: the session exists.
  void heard(SessionId session, Time now) { heard_at_[session] = running_time(now); }
  void forget(SessionId session) { heard_at_.erase(session); }

  /// Returns the sessions that have been silent for their whole timeout. Their timers restart, in
  /// case the decision is not committed. A session for which `fits` returns false is left for the
  /// next call.
  std::vector<SessionId> take_expired(const std::map<SessionId, Session>& sessions, Time now,
                                      const std::function<bool(SessionId)>& fits = {}) {
    running_time_ = running_time(now);
    last_check_ = now;
    std::vector<SessionId> expired;
    auto next = heard_at_.begin();
    for (const auto& [id, session] : sessions) {
      const auto timer = heard_at_.try_emplace(next, id, running_time_);
      next = std::next(timer);
      if (running_time_ - timer->second < std::chrono::milliseconds(session.timeout_ms)) continue;
      if (fits && !fits(id)) continue;
      timer->second = running_time_;
      expired.push_back(id);
    }
    return expired;
  }

 private:
  Duration running_time(Time now) const {
    return running_time_ + std::min(now - last_check_, gap_max_);
  }

  Duration gap_max_;
  Time last_check_;
  Duration running_time_{};  // The running time at the last check.
  std::map<SessionId, Duration> heard_at_;
};

}  // namespace faultline::zookeeper
