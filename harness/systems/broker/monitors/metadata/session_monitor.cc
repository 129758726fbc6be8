#include "harness/systems/broker/monitors/metadata/session_monitor.h"

#include "broker/controller/service/trace_points.h"

namespace faultline::harness {

std::vector<const TracePoint*> SessionMonitor::points() {
  return {&control::active_point, &control::HeartbeatAccepted::point,
          &control::SessionExpired::point};
}

void SessionMonitor::take(const sim::TraceEvent& traced) {
  const Time now = state_.world.env(traced.node).clock.now();
  if (traced.point == &control::active_point)
    sessions_.emplace(broker_.config().broker_session_timeout_ms * 1ms, now);
  if (!sessions_) return;
  if (const auto heard = read_event<control::HeartbeatAccepted>(traced.point, traced.fields))
    check_heartbeat(now, heard->broker, heard->broker_epoch);
  if (const auto expiry = read_event<control::SessionExpired>(traced.point, traced.fields))
    state_.report(rule_sets::broker_sessions, sessions_->expired(now, expiry->broker));
}

void SessionMonitor::check_heartbeat(Time now, std::int32_t sender, std::int64_t epoch) {
  const metadata::ClusterImage& image = broker_.controller_service()->decided_image();
  const metadata::BrokerRecord* const known = image.broker(sender);
  state_.report(
      rule_sets::broker_sessions,
      sessions_->heartbeat(now, {sender, known == nullptr ? -1 : known->broker_epoch}, epoch));
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker.fenced) state_.report(sessions_->still_unfenced(now, id));
  }
}

}  // namespace faultline::harness
