#include "harness/systems/kafka/monitors/restart_monitor.h"

#include <algorithm>
#include <iterator>

namespace faultline::harness {
namespace {

checkers::DurableMarks marks_of(const PartitionLog& log) {
  checkers::DurableMarks marks{.log_start = log.log_start(), .end = log.durable_end()};
  for (const EpochStart& start : log.epoch_starts())
    marks.epochs.push_back({start.epoch, start.start_offset});
  return marks;
}

}  // namespace

RestartMonitor::RestartMonitor(const RunState& state)
    : state_(state), checkers_(disks_keep_promises(state.scenario)) {}

void RestartMonitor::before_end(Broker& broker) {
  if (!checkers_ || !broker.config().has_broker_role()) return;
  std::map<TopicIdPartition, Ended>& logs = ended_[broker.node_id()];
  logs.clear();
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    if (partition->being_cut()) continue;
    logs[partition->id()] = {
        state_.remade.subject(partition->topic_partition(), partition->topic_id()),
        marks_of(partition->log())};
  }
}

std::vector<checkers::Finding> RestartMonitor::check_recovered(Broker& broker) {
  std::vector<checkers::Finding> findings;
  const std::int32_t node = broker.node_id();
  const auto ended = ended_.extract(node);
  if (ended.empty()) return findings;

  const auto before = [&](const TopicIdPartition& key) -> const Ended* {
    const auto found = ended.mapped().find(key);
    // A replica that was removed and added again meanwhile has a different log.
    const bool same = found != ended.mapped().end() &&
                      !state_.taken_away.contains({found->second.partition, node});
    return same && !state_.damage.affected_log(*found->second.partition.partition, node)
               ? &found->second
               : nullptr;
  };

  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    const Ended* log = before(partition->id());
    if (log == nullptr) continue;
    state_.run.count(rule_sets::restarted_logs);
    std::ranges::move(check_restart(node, log->partition, log->marks, marks_of(partition->log())),
                      std::back_inserter(findings));
  }

  if (state_.damage.extents.contains(node)) return findings;
  for (const TopicIdPartition& refused : broker.replicas().refused()) {
    if (const Ended* log = before({refused.topic_id, refused.partition}))
      findings.push_back(refused_log(node, log->partition, log->marks));
  }
  return findings;
}

}  // namespace faultline::harness
