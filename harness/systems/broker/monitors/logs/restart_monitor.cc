#include "harness/systems/broker/monitors/logs/restart_monitor.h"

#include <memory>

namespace faultline::harness {
namespace {

checkers::DurableMarks marks_of(const PartitionLog& log) {
  checkers::DurableMarks marks{.log_start = log.log_start(), .end = log.durable_end()};
  for (const EpochStart& start : log.epoch_starts())
    marks.epochs.push_back({start.epoch, start.start_offset});
  return marks;
}

}  // namespace

RestartMonitor::RestartMonitor(WatchedCluster& cluster, const MovedReplicas& moved)
    : Monitor(cluster), moved_(moved) {}

void RestartMonitor::before_end(const BrokerHost& /*host*/, const Broker& broker) {
  if (!broker.config().has_broker_role()) return;
  if (state_.run.skips(!disks_keep_promises(state_.scenario),
                       "restarts in runs whose faults may destroy durable records"))
    return;
  std::map<TopicIdPartition, Ended>& logs = ended_[broker.node_id()];
  logs.clear();
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    // The erasure monitor checks that the truncation takes no more than its leader has ordered.
    if (state_.run.skips(partition->being_cut(),
                         "restarts of logs that were being truncated, because that may or may not "
                         "have happened"))
      continue;
    logs[partition->id()] = {
        state_.remade.subject(partition->topic_partition(), partition->topic_id()),
        marks_of(partition->log())};
  }
}

void RestartMonitor::opened(const BrokerHost& host, Broker& broker) {
  const std::int32_t node = host.node_id();
  const auto ended = ended_.extract(node);
  if (ended.empty()) return;

  const auto before = [&](const TopicIdPartition& key) -> const Ended* {
    const auto found = ended.mapped().find(key);
    if (found == ended.mapped().end()) return nullptr;
    const checkers::Subject& partition = found->second.partition;
    const bool is_other = moved_.contains(partition, node) ||
                          cluster_.damage().affected_log(*partition.partition, node);
    return state_.run.skips(
               is_other,
               "restarts of logs that were moved or damaged, because they may be new copies")
               ? nullptr
               : &found->second;
  };

  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    const Ended* log = before(partition->id());
    if (log == nullptr) continue;
    report(rule_sets::restarted_logs,
           check_restart(node, log->partition, log->marks, marks_of(partition->log())));
  }

  if (state_.run.skips(cluster_.damage().extents.contains(node),
                       "refused logs beside damaged extents, because a broker then cannot tell "
                       "what was durable"))
    return;
  for (const TopicIdPartition& refused : broker.replicas().refused()) {
    if (const Ended* log = before({refused.topic_id, refused.partition}))
      report({refused_log(node, log->partition, log->marks)});
  }
}

}  // namespace faultline::harness
