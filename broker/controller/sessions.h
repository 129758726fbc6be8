// Sessions tracks which brokers have recently sent a heartbeat to the active controller.
//
// Sessions are never recorded in the metadata. A new controller does not know the last heartbeats,
// so it gives every broker a full session. The exception is the broker that shares a process with
// the previous controller: as a former follower, the new controller knows when it last heard from
// that process.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/time.h"
#include "broker/metadata/records.h"

namespace faultline::controller {

class Sessions {
 public:
  explicit Sessions(Duration timeout) : timeout_(timeout) {}

  /// Records that `broker` was heard from at `now` and has applied `applied` metadata records.
  void touch(metadata::BrokerId broker, Time now, std::int64_t applied);
  void end(metadata::BrokerId broker) { sessions_.erase(broker); }
  /// Restarts all sessions at `now`.
  void renew_all(Time now);
  void clear() { sessions_.clear(); }

  /// Returns whether the broker's last heartbeat is less than a session timeout old.
  bool alive(metadata::BrokerId broker, Time now) const;
  /// Returns how much metadata the broker had applied at its last heartbeat, or nothing if it has
  /// no session.
  std::optional<std::int64_t> applied(metadata::BrokerId broker) const;

  std::vector<metadata::BrokerId> expired(Time now) const;
  /// Returns the time at which the first session expires, unless its broker sends a heartbeat.
  std::optional<Time> next_expiry() const;

 private:
  struct Session {
    Time heard;
    std::int64_t applied = 0;
  };

  Duration timeout_;
  std::map<metadata::BrokerId, Session> sessions_;
};

}  // namespace faultline::controller
