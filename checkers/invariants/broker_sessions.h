// The fence and the timeout of brokers' sessions, for one term of one controller (KIP-631). Times
// are on the controller's own clock.
#pragma once

#include <map>
#include <vector>

#include "base/time.h"
#include "checkers/invariants/decision_watch.h"

namespace faultline::checkers {

class BrokerSessionWatch {
 public:
  BrokerSessionWatch(Duration timeout, Time now)
      : timeout_(timeout), awake_since_(now), last_heartbeat_(now) {}

  /// The controller has accepted a heartbeat with `epoch` from the broker that it knows as
  /// `sender`.
  std::vector<Finding> heartbeat(Time now, const BrokerView& sender, std::int64_t epoch);
  /// Call it after heartbeat(), for any broker that is not fenced.
  std::vector<Finding> still_unfenced(Time now, std::int32_t broker) const;
  std::vector<Finding> expired(Time now, std::int32_t broker) const;

 private:
  Duration timeout_;
  /// A controller that was paused gives all brokers another timeout. Heartbeats without a long gap
  /// prove that it has not been paused since this time.
  Time awake_since_;
  Time last_heartbeat_;
  std::map<std::int32_t, Time> heard_;
};

}  // namespace faultline::checkers
