#include "harness/systems/kafka/monitors/property_monitor.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/systems/kafka/monitors/cluster_monitor.h"

namespace faultline::harness {
namespace {

constexpr Duration sample_interval = 10ms;

// Returns the largest lag of any running replica. Returns nullopt if the partition's designated
// leader is not running or not acting as leader.
std::optional<std::int64_t> lag_behind_leader(const TopicPartition& partition,
                                              std::span<const RunningServer> servers) {
  const metadata::ClusterImage* image = newest_image(servers);
  const metadata::TopicImage* topic = image == nullptr ? nullptr : image->topic(partition.topic);
  const metadata::PartitionRecord* record =
      topic == nullptr ? nullptr : image->partition(topic->id, partition.partition);
  if (record == nullptr) return std::nullopt;

  std::optional<std::int64_t> leader_end;
  std::int64_t least_end = MeasureSample::endless;
  for (const RunningServer& server : servers) {
    if (std::ranges::count(record->replicas, server.broker->node_id()) == 0) continue;
    const auto replica = server.broker->replicas().partition(topic->id, partition.partition);
    if (!replica) continue;
    least_end = std::min(least_end, (*replica)->log_end_offset());
    if (server.broker->node_id() == record->leader && (*replica)->leads())
      leader_end = (*replica)->log_end_offset();
  }
  return leader_end ? std::optional(*leader_end - least_end) : std::nullopt;
}

}  // namespace

void PropertyMonitor::start() {
  const Duration duration = state_.scenario.duration;
  const Time began = state_.run.began();
  for (const Property& property : state_.spec.properties) {
    if (property.measure == Measure::none) continue;
    const Duration until = std::min(property.until.value_or(duration), duration);
    watches_.push_back(
        {&property, {began + property.from, began + until, began + duration, property.topics}});
  }
  for (Watch& watch : watches_) {
    if (is_sampled_in_cluster(watch.property->measure))
      state_.world.schedule(watch.span.from, [this, &watch] { sample(watch); });
  }
}

void PropertyMonitor::sample(Watch& watch) {
  const Time now = state_.now();
  const std::vector<RunningServer> servers = running_servers(hosts_);
  for (const TopicPartition& partition : state_.partitions_of(watch.span.topics)) {
    const std::optional<std::int64_t> lag = lag_behind_leader(partition, servers);
    Time& led_at = watch.led_at.try_emplace(partition, now).first->second;
    if (lag) led_at = now;
    if (watch.property->measure == Measure::time_without_leader) {
      watch.samples.push_back({led_at, now, (now - led_at).count(), partition});
    } else if (lag) {
      watch.samples.push_back({now, now, *lag, partition});
    }
  }
  if (now + sample_interval <= watch.span.until)
    state_.world.schedule(now + sample_interval, [this, &watch] { sample(watch); });
}

void PropertyMonitor::check(const OnSamples& on_samples) {
  for (Watch& watch : watches_) {
    const Measure measure = watch.property->measure;
    if (!is_sampled_in_cluster(measure))
      watch.samples = client_samples(measure, state_.recorder.history(), watch.span);
    if (on_samples) on_samples(*watch.property, watch.samples);
    state_.run.count(rule_sets::properties, watch.samples.size());
    std::optional<checkers::Finding> finding = check_samples(*watch.property, watch.samples);
    if (!finding) continue;
    if (watch.samples.empty()) finding->seen = {watch.span.from, watch.span.until};
    state_.seen_inside.add({*std::move(finding)});
  }
}

}  // namespace faultline::harness
