#include "harness/systems/broker/monitors/logs/log_monitor.h"

#include <optional>
#include <string>
#include <utility>

#include "harness/systems/broker/explain/server_log.h"
#include "harness/systems/broker/monitors/logs/exemptions.h"
#include "harness/systems/broker/monitors/logs/log_snapshots.h"

namespace faultline::harness {
namespace {

// Returns the finding for an inconsistency that a log reports about itself.
checkers::Finding inconsistency_finding(const checkers::PartitionSnapshot& now,
                                        const std::string& broken) {
  return {.anomaly = std::string(checkers::anomaly::log_at_odds),
          .subject = now.partition,
          .sentence = checkers::say("{} on {}: {}", now.partition.name,
                                    checkers::part::Node{now.node}, broken)};
}

}  // namespace

LogMonitor::LogMonitor(WatchedCluster& cluster) : Monitor(cluster) {
  subscribe<CutOrdered>(
      [this](const BrokerHost& host, const CutOrdered& order) { check_cut(host, order); });
}

void LogMonitor::tick(RunningServers servers) {
  for (const RunningServer& server : servers) {
    if (!cluster_.hosts()[server.index]->serves()) continue;
    changes_.take(server, [&](const Partition& partition) { return check(server, partition); });
  }
}

void LogMonitor::spot_check_partition(const TopicIdPartition& /*id*/,
                                      std::span<const RunningReplica> replicas) {
  for (const auto& [server, partition] : replicas) check(*server, *partition);
}

Recheck LogMonitor::check(const RunningServer& server, const Partition& partition) {
  if (is_being_cut(state_, partition)) return Recheck::if_changed;
  ++checks_;
  Marks& marks = marks_[partition];
  const bool is_new = marks.checks++ == 0;
  if (is_new)
    marks.snapshots.fill({.node = server.broker->node_id(),
                          .partition = partition.topic_partition(),
                          .incarnation = server.incarnation});
  const checkers::PartitionSnapshot& before = marks.snapshots[(marks.checks + 1) % 2];
  checkers::PartitionSnapshot& now = marks.snapshots[marks.checks % 2];
  read_offsets(partition, now);

  const PartitionLog& log = partition.log();
  const bool is_broken = report(rule_sets::logs, checkers::check_snapshot(now));
  if (const std::optional<std::string> broken = log.check_invariants())
    report({inconsistency_finding(now, *broken)});  // ReplicaTable finds this one again.

  const bool has_started_over =
      std::exchange(marks.times_started_over, log.times_started_over()) != log.times_started_over();
  const bool copies_anew = state_.run.skips(
      log.config().compaction && has_started_over,
      "steps of compacted logs that started over, because a follower may have to fetch all again");
  // The rules of steps need a second look, also at a log that never changes.
  if (is_new || copies_anew) return Recheck::always;
  report(rule_sets::log_steps, checkers::check_progress(before, now));
  return Recheck{is_broken};
}

// The other rules skip a replica during its truncation, which also lowers its watermark.
void LogMonitor::check_cut(const BrokerHost& host, const CutOrdered& order) {
  if (order.cause != CutOrdered::leader || order.from == 0) return;
  const TopicPartition name = partition_in(order.directory);
  const auto found = host.broker()->replicas().partition(name.topic, name.partition);
  if (state_.run.skips(!found || !(*found)->being_cut() || !state_.keeps_committed(name.topic),
                       "truncations in topics that may lose committed records, or were deleted"))
    return;
  state_.run.count(rule_sets::log_steps);
  if (order.from >= (*found)->high_watermark()) return;
  report(
      {{.anomaly = std::string(checkers::anomaly::watermark_went_back),
        .subject = name,
        .sentence = checkers::say("{} truncates {} at offset {}, below its own high watermark {}",
                                  checkers::part::Node{host.node_id()}, to_string(name),
                                  checkers::part::Offset{order.from},
                                  checkers::part::Offset{(*found)->high_watermark()}),
        .variant = "truncation"}});
}

}  // namespace faultline::harness
