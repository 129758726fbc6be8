#include "harness/systems/broker/monitors/logs/retention_monitor.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "checkers/invariants/retention_invariants.h"
#include "harness/systems/broker/explain/server_log.h"
#include "harness/systems/kafka/topics/retained_topics.h"
#include "reserve/disk_reserve.h"

namespace faultline::harness {
namespace {

// A host has no broker while that starts or stops.
const Partition* replica_on(const BrokerHost& host, std::string_view directory) {
  return host.broker() == nullptr ? nullptr : replica_in(*host.broker(), directory);
}

}  // namespace

RetentionMonitor::RetentionMonitor(WatchedCluster& cluster) : Monitor(cluster, Works::always) {
  subscribe({&trace_log_cleaned, &trace_disk_has_space},
            [this](const BrokerHost&, const sim::TraceEvent& traced) {
              ++(traced.point == &trace_log_cleaned ? changes_.compactions : changes_.disks_freed);
            });
  subscribe<RetentionDecided>(
      [this](const BrokerHost& host, const RetentionDecided& decided) { check(host, decided); });
  subscribe<LogStartRaised>(
      [this](const BrokerHost& host, const LogStartRaised& raised) { count(host, raised); });
}

// Retention traces its decision before it deletes anything. From this point on, the affected
// records may be missing.
void RetentionMonitor::check(const BrokerHost& host, const RetentionDecided& decided) {
  const LogName log(host.node_id(), decided.directory);
  const TopicPartition name = partition_in(log.second);
  const Partition* const partition = replica_on(host, decided.directory);

  checkers::RetentionStep step;
  step.node = log.first;
  step.partition = name;
  step.log_start = decided.log_start;
  step.segment_start = decided.segment_start;
  step.high_watermark = partition == nullptr ? step.log_start : partition->high_watermark();
  step.bytes_left = decided.bytes_left;
  step.retention_bytes = retention_limits(state_, name.topic).bytes.value_or(-1);

  // The history has no records of the topics that tests make, so their ages are unknown.
  const auto made = state_.made_topics.find(name.topic);
  step.has_expired = (made != state_.made_topics.end() && made->second.contains("retention.ms")) ||
                     has_expired_below(state_, name, step.log_start);
  announced_[log] = step.log_start;
  std::vector<checkers::Finding> found = checkers::check_retention(step);
  const bool allowed = found.empty();
  state_.report(rule_sets::deletions, std::move(found));

  const bool is_scenario_topic = std::ranges::any_of(
      state_.spec.topics, [&](const Topic& topic) { return topic.name == name.topic; });
  if (!allowed || !is_scenario_topic) return;
  std::int64_t& deleted_below = state_.deleted_below[name];
  deleted_below = std::max(deleted_below, step.log_start);
}

/// Counts a raised log start as a deletion if retention announced it, or else as a follower that
/// started over.
void RetentionMonitor::count(const BrokerHost& host, const LogStartRaised& raised) {
  const auto announced = announced_.find(LogName(host.node_id(), raised.directory));
  if (announced != announced_.end() && announced->second == raised.log_start) {
    announced_.erase(announced);
    ++changes_.deletions;
  } else if (const Partition* const partition = replica_on(host, raised.directory);
             partition != nullptr && partition->being_cut()) {
    ++changes_.started_over;
  }
}

}  // namespace faultline::harness
