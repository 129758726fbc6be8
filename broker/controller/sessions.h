// Sessions: which brokers have sent a heartbeat to the active controller lately.
//
// This is never recorded in the metadata. A new controller gives all brokers a whole session when it takes over, since it does
// not know their last heartbeats. The exception is the broker in the process of its predecessor, which it has followed itself.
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

  /// `broker` was heard at `now`, having applied `applied` metadata records.
  void touch(metadata::BrokerId broker, Time now, std::int64_t applied);
  void end(metadata::BrokerId broker) { sessions_.erase(broker); }
  /// All sessions begin anew at `now`.
  void renew_all(Time now);
  void clear() { sessions_.clear(); }

  /// Whether its last heartbeat is less than a session timeout old.
  bool alive(metadata::BrokerId broker, Time now) const;
  /// How much metadata it had applied at its last heartbeat; nothing if there is no session.
  std::optional<std::int64_t> applied(metadata::BrokerId broker) const;

  std::vector<metadata::BrokerId> expired(Time now) const;
  /// When the first session expires unless its broker sends a heartbeat.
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
