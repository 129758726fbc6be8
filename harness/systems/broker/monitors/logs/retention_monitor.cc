#include "harness/systems/broker/monitors/logs/retention_monitor.h"

#include <algorithm>
#include <memory>

#include "checkers/invariants/retention_invariants.h"
#include "harness/systems/broker/explain/server_log.h"
#include "harness/systems/kafka/topics/retained_topics.h"
#include "reserve/disk_reserve.h"

namespace faultline::harness {
namespace {

std::shared_ptr<Partition> find(Broker* broker, const std::string& directory) {
  if (broker == nullptr) return nullptr;
  const std::vector<std::shared_ptr<Partition>> all = broker->replicas().partitions();
  const auto found = std::ranges::find_if(
      all, [&](const auto& one) { return one->log().directory() == directory; });
  return found == all.end() ? nullptr : *found;
}

}  // namespace

void RetentionMonitor::take_note(std::int32_t node, Broker* broker, const sim::TraceEvent& traced) {
  if (traced.point == &trace_log_cleaned) ++changes_.compactions;
  if (traced.point == &trace_disk_has_space) ++changes_.disks_freed;
  if (const auto decided = event_in<RetentionDecided>(traced))
    check(LogName(node, decided->directory), broker, *decided);
  if (const auto raised = event_in<LogStartRaised>(traced)) {
    const LogName log(node, raised->directory);
    count(log, raised->log_start, find(broker, log.second).get());
  }
}

// Retention traces its decision before it deletes anything. From this point on, the affected
// records may be missing.
void RetentionMonitor::check(const LogName& log, Broker* broker, const RetentionDecided& decided) {
  const TopicPartition name = partition_in(log.second);
  const std::shared_ptr<Partition> partition = find(broker, log.second);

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
void RetentionMonitor::count(const LogName& log, std::int64_t log_start,
                             const Partition* partition) {
  const auto announced = announced_.find(log);
  if (announced != announced_.end() && announced->second == log_start) {
    announced_.erase(announced);
    ++changes_.deletions;
  } else if (partition != nullptr && partition->being_cut()) {
    ++changes_.started_over;
  }
}

}  // namespace faultline::harness
