#include "harness/systems/broker/monitors/logs/log_events.h"

#include <algorithm>

#include "broker/coordinator/trace_points.h"
#include "broker/log/trace_points.h"
#include "broker/replica/trace_points.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {

LogEvents::LogEvents(WatchedCluster& cluster) : Monitor(cluster, Works::always) {
  state_.led_epochs.emplace();
  subscribe<BeganLeading>([this](const BrokerHost&, const BeganLeading& began) {
    std::int32_t& newest = (*state_.led_epochs)[std::string(began.partition)];
    newest = std::max(newest, began.epoch);
  });

  subscribe({&coordinator::trace_offsets_expired, &coordinator::trace_group_expired},
            [this](const BrokerHost&, const sim::TraceEvent& traced) {
              const bool is_group = traced.point == &coordinator::trace_group_expired;
              (is_group ? state_.expired.groups : state_.expired.offsets) = true;
            });
  subscribe<ProducersExpired>([this](const BrokerHost&, const ProducersExpired& expiry) {
    state_.expired.producers = true;
    // No producer can have been idle for longer than the run, unless a clock is fast.
    if (has_wrong_clocks(state_.scenario) || (state_.now() - Time{}) / 1ms >= expiry.age_ms)
      with_expired_producers_.emplace(expiry.directory);
  });

  if (!state_.has_invariants) return;
  subscribe<WatermarkMoved>([this](const BrokerHost&, const WatermarkMoved& moved) {
    auto highest = highest_watermarks_.find(moved.directory);
    if (highest == highest_watermarks_.end())
      highest = highest_watermarks_.emplace(moved.directory, 0).first;
    highest->second = std::max(highest->second, moved.watermark);
  });
}

std::int64_t LogEvents::highest_watermark(std::string_view partition) const {
  const auto highest = highest_watermarks_.find(partition);
  return highest == highest_watermarks_.end() ? 0 : highest->second;
}

bool LogEvents::has_expired_producers(const Partition& partition) const {
  return state_.run.skips(
      with_expired_producers_.contains(partition.name()),
      "producer states after an expiry, because each replica expires by its own timer");
}

}  // namespace faultline::harness
