#include "harness/systems/broker/monitors/process_monitor.h"

#include "broker/controller/service/trace_points.h"
#include "broker/log/trace_points.h"
#include "broker/node/clean_shutdown.h"
#include "harness/systems/quorum/timer_monitor.h"

namespace faultline::harness {

ProcessMonitor::ProcessMonitor(BrokerState& state, DurabilityMonitor& durability, sim::NodeId node,
                               Broker& broker, std::string second_root)
    : state_(state), broker_(broker) {
  durability.watch(broker.quorum());
  watch_timers(state.run, broker.quorum(),
               [&state](checkers::Finding finding) { state.report({std::move(finding)}); });
  if (!broker.config().has_broker_role()) return;
  coordinators_.emplace(state, broker, answers_);
  segments_.emplace(state, durability, node, broker, std::move(second_root)).check_recovered();
}

std::vector<const TracePoint*> ProcessMonitor::points() {
  std::vector<const TracePoint*> points = SegmentMonitor::points();
  points.insert(points.end(), {&control::active_point, &control::HeartbeatAccepted::point,
                               &control::SessionExpired::point, &closes_cleanly});
  points.insert(points.end(), AnswerMonitor::points.begin(), AnswerMonitor::points.end());
  return points;
}

void ProcessMonitor::take(const sim::TraceEvent& traced) {
  const auto now = [&] { return state_.world.env(traced.node).clock.now(); };
  if (std::ranges::count(AnswerMonitor::points, traced.point) > 0) return answers_.take(traced);
  if (traced.point == &trace_log_synced) answers_.take(traced);

  if (traced.point == &closes_cleanly) {
    segments_->check_closed();
  } else if (traced.point == &control::active_point) {
    sessions_.emplace(broker_.config().broker_session_timeout_ms * 1ms, now());
  } else if (const auto heard =
                 read_event<control::HeartbeatAccepted>(traced.point, traced.fields)) {
    if (sessions_) check_heartbeat(now(), heard->broker, heard->broker_epoch);
  } else if (const auto expiry = read_event<control::SessionExpired>(traced.point, traced.fields)) {
    if (sessions_)
      state_.report(rule_sets::broker_sessions, sessions_->expired(now(), expiry->broker));
  } else if (segments_) {
    segments_->take(traced);
  }
}

void ProcessMonitor::check_heartbeat(Time now, std::int32_t sender, std::int64_t epoch) {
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
