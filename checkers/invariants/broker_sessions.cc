#include "checkers/invariants/broker_sessions.h"

#include <algorithm>
#include <utility>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

std::vector<Finding> BrokerSessionWatch::heartbeat(Time now, const BrokerView& sender,
                                                   std::int64_t epoch) {
  if (now - std::exchange(last_heartbeat_, now) >= timeout_ / 2) awake_since_ = now;
  heard_[sender.node] = now;
  if (epoch == sender.epoch) return {};
  return {finding_about(
      {anomaly::stale_request_accepted, "broker"}, {},
      "the controller accepts a heartbeat with broker epoch {} from {}, which has epoch {}", epoch,
      part::Node{sender.node}, sender.epoch)};
}

// The slack covers a late timer on a slow machine, and the time in which the controller reads the
// heartbeats that are waiting.
std::vector<Finding> BrokerSessionWatch::still_unfenced(Time now, std::int32_t broker) const {
  const auto heard = heard_.find(broker);
  const Duration silence =
      now - (heard == heard_.end() ? awake_since_ : std::max(awake_since_, heard->second));
  if (silence <= timeout_ + std::max<Duration>(timeout_, 100ms)) return {};
  return {
      finding_about({anomaly::expiry_overdue, "broker"}, {},
                    "{} is not fenced after {} ms without a heartbeat, and its timeout is {} ms",
                    part::Node{broker}, silence / 1ms, timeout_ / 1ms)};
}

std::vector<Finding> BrokerSessionWatch::expired(Time now, std::int32_t broker) const {
  const auto heard = heard_.find(broker);
  if (heard == heard_.end() || now - heard->second >= timeout_) return {};
  return {
      finding_about({anomaly::expired_early, "broker"}, {},
                    "the session of {} expires {} ms after a heartbeat, and its timeout is {} ms",
                    part::Node{broker}, (now - heard->second) / 1ms, timeout_ / 1ms)};
}

}  // namespace faultline::checkers
