#include "harness/systems/kafka/cluster/property_monitor.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace faultline::harness {
namespace {

constexpr Duration sample_interval = 10ms;

}  // namespace

void PropertyMonitor::start() {
  for (const Property& property : state_.scenario.properties) {
    if (is_sampled_in_cluster(property.measure))
      watches_.push_back({&property, measure_bound_of(property, state_.scenario.duration)});
  }
  for (Watch& watch : watches_)
    state_.world.schedule(state_.run.began() + watch.property->from,
                          [this, &watch] { sample(watch); });
}

void PropertyMonitor::sample(Watch& watch) {
  const Time now = state_.run.since_begin(state_.now());
  for (const TopicPartition& partition : state_.partitions_of(watch.property->topics)) {
    const std::optional<std::int64_t> lag = state_.view->replica_lag(partition);
    Time& led_at = watch.led_at.try_emplace(partition, now).first->second;
    if (lag) led_at = now;
    if (watch.property->measure == Measure::time_without_leader) {
      watch.samples.push_back({led_at, now, (now - led_at).count(), partition});
    } else if (lag) {
      watch.samples.push_back({now, now, *lag, partition});
    }
  }
  if (now + sample_interval <= watch.bound.until)
    state_.world.schedule(state_.now() + sample_interval, [this, &watch] { sample(watch); });
}

void PropertyMonitor::check() {
  const Duration set_up_time = state_.run.began() - Time{};
  for (const Watch& watch : watches_) {
    state_.run.count(rule_sets::properties, watch.samples.size());
    std::optional<checkers::Finding> finding = check_samples(watch.bound, watch.samples);
    if (!finding) continue;
    finding->seen = {finding->seen->from + set_up_time, finding->seen->at + set_up_time};
    state_.seen_inside.add({*std::move(finding)});
  }
}

void PropertyMonitor::show_samples(const OnSamples& on_samples) const {
  const RunResult& result = state_.run.result;
  auto watch = watches_.begin();
  auto bound = result.guarantees.bounds.begin();
  for (const Property& property : state_.scenario.properties) {
    if (property.measure == Measure::none) continue;
    const bool is_watched = is_sampled_in_cluster(property.measure);
    const auto samples = is_watched ? (watch++)->samples : client_samples(*bound++, result.history);
    if (!is_watched) state_.run.count(rule_sets::properties, samples.size());
    if (on_samples) on_samples(property, samples);
  }
}

}  // namespace faultline::harness
