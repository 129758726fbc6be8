#include "harness/systems/broker/monitors/logs/commit_monitor.h"

#include <algorithm>

#include "broker/catalog/counters.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/monitors/logs/log_monitor.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

// Comparing producer states is the most expensive part, so only every fourth check does it.
constexpr std::uint64_t checks_per_producers = 4;

checkers::ProducerMark mark_of(std::int64_t id, const replication::ProducerEntry& entry) {
  checkers::ProducerMark mark{
      .producer = id, .epoch = entry.epoch, .last_offset = entry.last_offset};
  auto iterator = mark.batches.begin();
  for (auto batch = entry.batches().rbegin();
       batch != entry.batches().rend() && iterator != mark.batches.end(); ++batch) {
    *iterator++ = {.last_sequence = batch->last_sequence, .last_offset = batch->last_offset};
  }
  return mark;
}

checkers::ReplicaMarks marks_of(const Partition& partition, bool syncs, bool with_producers) {
  const PartitionLog& log = partition.log();
  checkers::ReplicaMarks marks;
  marks.leads = partition.leads();
  marks.leader_epoch = partition.leader_epoch();
  marks.log_start = log.log_start();
  marks.high_watermark = partition.high_watermark();
  marks.safe_end = syncs ? log.durable_end() : log.written_end();
  marks.log_end = log.log_end();

  marks.epochs.reserve(log.epoch_starts().size());
  for (const EpochStart& start : log.epoch_starts())
    marks.epochs.push_back({start.epoch, start.start_offset});
  if (!with_producers) return marks;

  marks.producers.reserve(log.producers().entries().size());
  for (const auto& [id, entry] : log.producers().entries())
    marks.producers.push_back(mark_of(id, entry));
  return marks;
}

// Updates `view` if this replica leads and has newer state. The controller may have sent it a
// decision that no process has applied yet.
void learn(checkers::PartitionView& view, const Partition& partition) {
  if (!partition.leads()) return;
  const replication::PartitionState& committed = partition.leading()->isr().committed();
  if (committed.partition_epoch <= view.partition_epoch) return;
  view.partition_epoch = committed.partition_epoch;
  view.leader = committed.leader;
  view.leader_epoch = committed.leader_epoch;
  view.isr = committed.isr;
  view.elr.clear();
}

}  // namespace

bool is_being_cut(const BrokerState& state, const Partition& partition) {
  return state.run.skips(
      partition.being_cut(),
      "replicas that were being truncated, because their offsets mean nothing until that ends");
}

bool is_unsynced(const BrokerState& state, const std::string& topic) {
  return state.run.skips(
      !state.keeps_acknowledged(topic) && !state.syncs(topic),
      "logs that do not sync, because a fault may take what they have acknowledged");
}

CommitMonitor::CommitMonitor(const BrokerState& state)
    : state_(state),
      minimum_is_fixed_(!minimum_may_change(state.scenario)),
      minimum_watch_({.partition_epoch = first_value(counters::partition_epoch, 0),
                      .high_watermark = first_value<std::int64_t>(counters::offset, 0)}) {}

std::vector<checkers::Finding> CommitMonitor::check(std::span<const RunningServer> servers,
                                                    const DecidedViews& decided) {
  std::vector<checkers::Finding> findings;
  ++checks_;

  const std::map<TopicIdPartition, std::vector<RunningReplica>> running = replicas_of(servers);
  const bool with_producers = checks_ % checks_per_producers == 0;
  for (const auto& [key, view] : decided.partitions) {
    const auto found = running.find(key);
    const auto replicas =
        found == running.end() ? std::span<const RunningReplica>() : std::span(found->second);
    for (checkers::Finding& finding : check_view(key, replicas, decided, with_producers))
      findings.push_back(std::move(finding));
    for (checkers::Finding& finding : check_minimum(view.partition, replicas))
      findings.push_back(std::move(finding));
  }
  return findings;
}

std::vector<checkers::Finding> CommitMonitor::check_one(const TopicIdPartition& key,
                                                        std::span<const RunningReplica> running,
                                                        const DecidedViews& decided) {
  if (!decided.partitions.contains(key)) return {};
  return check_view(key, running, decided, false);
}

// Returns the running replicas of each partition. A replica is skipped if it is being truncated, or
// if its broker no longer knows the topic and is about to delete it.
std::map<TopicIdPartition, std::vector<CommitMonitor::RunningReplica>> CommitMonitor::replicas_of(
    std::span<const RunningServer> servers) const {
  std::map<TopicIdPartition, std::vector<RunningReplica>> replicas;
  for (const RunningServer& server : servers) {
    if (!server.broker->config().has_broker_role()) continue;
    for (std::shared_ptr<Partition>& partition : server.broker->replicas().partitions()) {
      const TopicIdPartition key = partition->id();
      if (is_being_cut(state_, *partition) ||
          !server.broker->replicas().partition(key.topic_id, key.partition))
        continue;
      replicas[key].push_back({&server, std::move(partition)});
    }
  }
  return replicas;
}

std::vector<checkers::Finding> CommitMonitor::check_view(const TopicIdPartition& key,
                                                         std::span<const RunningReplica> running,
                                                         const DecidedViews& decided,
                                                         bool with_producers) {
  checkers::PartitionView view = decided.partitions.at(key);
  const TopicPartition name = *view.partition.partition;
  const bool may_have_lost = decided.elected_uncleanly.contains(view.partition) ||
                             (decided.has_gaps && state_.allows_unclean_election(name.topic));
  if (state_.run.skips(!state_.disks_keep_durable,
                       "committed records in runs whose faults may destroy the last copy") ||
      is_unsynced(state_, name.topic) ||
      state_.run.skips(may_have_lost,
                       "committed records after an unclean election, because that may lose them"))
    return {};

  with_producers = with_producers && !running.empty() &&
                   !has_expired_producers(state_, *running.front().partition);
  const bool syncs = state_.syncs(name.topic);
  std::vector<checkers::ReplicaMarks> replicas;
  replicas.reserve(running.size());
  for (const auto& [server, partition] : running) {
    learn(view, *partition);
    checkers::ReplicaMarks& marks =
        replicas.emplace_back(marks_of(*partition, syncs, with_producers));
    marks.node = server->broker->node_id();
    const auto epoch = decided.broker_epochs.find(marks.node);
    marks.registered = epoch != decided.broker_epochs.end() &&
                       epoch->second == server->broker->lifecycle().epoch();
  }

  state_.run.count(rule_sets::replica_sets);
  if (with_producers && replicas.size() > 1) state_.run.count(rule_sets::replica_producers);
  const auto gone = state_.gone_below.find(name);
  const auto confirmed = state_.confirmed_starts.find(key);
  return watch_.observe(
      view, replicas, acknowledged_end(name),
      std::max(gone == state_.gone_below.end() ? 0 : gone->second,
               confirmed == state_.confirmed_starts.end() ? 0 : confirmed->second));
}

// The minimum ISR size comes from the scenario, not from the broker's own view.
std::vector<checkers::Finding> CommitMonitor::check_minimum(
    const checkers::Subject& watched, std::span<const RunningReplica> running) {
  std::vector<checkers::Finding> findings;
  if (!state_.disks_keep_durable) return findings;  // check_view() has counted that.
  if (state_.run.skips(!minimum_is_fixed_,
                       "watermarks in runs that change min.insync.replicas, because a leader "
                       "learns of that late"))
    return findings;
  for (const auto& [server, partition] : running) {
    if (!partition->leads()) continue;
    const replication::PartitionState& known = partition->leading()->isr().committed();
    const checkers::LeaderMarks marks{.node = server->broker->node_id(),
                                      .partition_epoch = known.partition_epoch,
                                      .replicas = known.replicas.size(),
                                      .in_sync = known.isr.size(),
                                      .high_watermark = partition->high_watermark()};
    const auto minimum =
        static_cast<std::size_t>(state_.min_insync_replicas(partition->topic_partition().topic));
    state_.run.count(rule_sets::watermarks);
    for (checkers::Finding& finding : minimum_watch_.observe(watched, marks, minimum))
      findings.push_back(std::move(finding));
  }
  return findings;
}

std::int64_t CommitMonitor::acknowledged_end(const TopicPartition& partition) const {
  const auto found = state_.acknowledged.find(partition);
  return found == state_.acknowledged.end() || found->second.empty()
             ? 0
             : found->second.rbegin()->first + 1;
}

}  // namespace faultline::harness
