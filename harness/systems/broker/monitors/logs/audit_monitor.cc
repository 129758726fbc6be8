#include "harness/systems/broker/monitors/logs/audit_monitor.h"

#include <algorithm>
#include <optional>
#include <string>

#include "checkers/invariants/partition_finding.h"
#include "harness/systems/broker/monitors/logs/compacted_replica.h"
#include "harness/systems/broker/monitors/logs/exemptions.h"

namespace faultline::harness {
namespace {

// Returns whether this replica's high watermark covers all acknowledged records. That is certain
// only for an established leader: followers learn of commits later than producers do, and a new
// leader may not know the latest watermark yet.
bool knows_what_is_committed(const checkers::PartitionView& view, std::int32_t node,
                             const Partition& partition) {
  return view.leader == node && partition.leads() && partition.leading()->latest_offset_known();
}

}  // namespace

void AuditMonitor::before_power_loss(RunningServers servers) {
  if (!is_cluster(state_.scenario)) return;  // RecoveryMonitor checks a single broker.
  for (const RunningServer& server : servers) {
    if (!server.has_replicas()) continue;
    const std::int32_t node = server.broker->node_id();
    server.broker->replicas().for_each_partition([&](const Partition& partition) {
      watermarks_[partition.id()][node] = partition.high_watermark();
      const checkers::PartitionView* const view = views_.find(partition.id());
      if (view != nullptr && knows_what_is_committed(*view, node, partition))
        acknowledged_[partition.id()] = state_.acknowledged_in(*view->partition.partition);
    });
  }
}

void AuditMonitor::after_power_loss() {
  for (const auto& [key, watermarks] : watermarks_) {
    const checkers::PartitionView* const view = views_.find(key);
    const auto logs = recoveries_.recovered().find(key);
    if (view != nullptr && logs != recoveries_.recovered().end())
      check_partition(key, *view, logs->second);
  }
}

void AuditMonitor::check_partition(const TopicIdPartition& key, const checkers::PartitionView& view,
                                   const RecoveryMonitor::RecoveredByNode& logs) {
  const std::string& name = view.partition.partition->topic;
  if (is_unsynced(state_, name)) return;

  std::vector<checkers::ReplicaSnapshot> replicas;
  for (const auto& [node, log] : logs) {
    const auto watermark = watermarks_.at(key).find(node);
    if (watermark == watermarks_.at(key).end()) continue;
    if (state_.run.skips(log.log_end < watermark->second &&
                             cluster_.damage().affected_log(*view.partition.partition, node),
                         "replicas that found damage at their last start, because they are about "
                         "to fetch it again"))
      continue;

    checkers::ReplicaSnapshot& replica = replicas.emplace_back();
    replica.node = node;
    replica.log_start = log.log_start;
    replica.high_watermark = watermark->second;
    replica.records = log.records;
    replica.durable = log.records;
  }

  checkers::ReplicationRules rules;
  rules.unclean_election = state_.allows_unclean_election(name);
  verify_compacted(key, view, logs, replicas);
  state_.report(rule_sets::recovered_partitions,
                checkers::check_replication(view, replicas, rules));

  const auto acknowledged = acknowledged_.find(key);
  if (state_.run.skips(
          acknowledged == acknowledged_.end(),
          "acknowledged records at the last power loss, because no leader knew what was committed"))
    return;
  state_.run.count(rule_sets::replicated_records, acknowledged->second.size());
  records_looked_up_ += acknowledged->second.size();
  std::int64_t highest = 0;
  for (const auto& [node, watermark] : watermarks_.at(key)) highest = std::max(highest, watermark);
  state_.report(
      checkers::check_acknowledged_committed(view, highest, replicas, acknowledged->second));
}

// Compares the replicas of a compacted partition by key. The other rules then see only the offsets
// that no replica has removed.
void AuditMonitor::verify_compacted(const TopicIdPartition& key,
                                    const checkers::PartitionView& view,
                                    const RecoveryMonitor::RecoveredByNode& logs,
                                    std::vector<checkers::ReplicaSnapshot>& replicas) {
  std::vector<checkers::CompactedReplica> in_sync;
  std::int64_t committed_end = 0;
  for (const checkers::ReplicaSnapshot& replica : replicas) {
    const std::optional<checkers::CompactedReplica>& compacted = logs.at(replica.node).compacted;
    if (!compacted) return;
    committed_end = std::max(committed_end, replica.high_watermark);
    if (checkers::contains(view.isr, replica.node)) in_sync.push_back(*compacted);
    if (acknowledged_.contains(key)) leave_out_removed(acknowledged_.at(key), *compacted);
    for (checkers::ReplicaSnapshot& any : replicas) {
      leave_out_removed(any.records, *compacted);
      leave_out_removed(any.durable, *compacted);
    }
  }

  if (state_.run.skips(
          state_.allows_unclean_election(view.partition.partition->topic),
          "compacted replicas of topics with unclean elections, because they may differ"))
    return;
  state_.report(checkers::check_compacted(view.partition, in_sync, committed_end));
}

}  // namespace faultline::harness
