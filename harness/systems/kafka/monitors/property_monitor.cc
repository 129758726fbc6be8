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
  std::int64_t least_end = checkers::MeasureSample::endless;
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
  const std::vector<RunningServer> servers = running_servers(hosts_);
  for (const TopicPartition& partition : state_.partitions_of(watch.property->topics)) {
    const std::optional<std::int64_t> lag = lag_behind_leader(partition, servers);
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
