#include "harness/systems/broker/monitors/coordinators/transaction_monitor.h"

#include "broker/coordinator/transaction_coordinator.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {
namespace {

/// Returns the replica that leads as `record` says. Its fields are null if there is none.
RunningReplica acting_leader(RunningServers servers, const metadata::PartitionRecord& record) {
  for (const RunningServer& server : servers) {
    if (server.broker->node_id() != record.leader) continue;
    const auto partition = server.broker->replicas().partition(record.topic_id, record.partition);
    if (partition && (*partition)->check_leader_epoch(record.leader_epoch))
      return {&server, partition->get()};
  }
  return {};
}

}  // namespace

TransactionMonitor::TransactionMonitor(WatchedCluster& cluster) : Monitor(cluster) {}

void TransactionMonitor::tick(RunningServers servers) {
  const metadata::ClusterImage* image = newest_image(servers);
  const metadata::TopicImage* coordinating =
      image == nullptr ? nullptr : image->topic(metadata::transactions_topic);
  if (coordinating == nullptr || image->applied() < applied_) return watch_.observe_instability();
  applied_ = image->applied();

  Run& run = state_.run;
  std::vector<checkers::CoordinatedTransaction> coordinated;
  if (run.skips(
          !read_coordinators(servers, *coordinating, coordinated),
          "open transactions while a coordinator was missing, because that one may know them"))
    return watch_.observe_instability();

  follow_partitions(servers);
  std::vector<checkers::OpenTransaction> open;
  for (const auto& [id, transactions] : open_) {
    if (!run.skips(!state_.keeps_committed(transactions.front().partition.topic),
                   "open transactions in topics that may lose committed markers"))
      open.insert(open.end(), transactions.begin(), transactions.end());
  }
  if (!run.skips(!state_.keeps_committed(coordinating->name),
                 "open transactions whose coordinators may lose committed states"))
    report(rule_sets::open_transactions, checkers::check_open_transactions(open, coordinated),
           open.size());

  if (run.skips(!incomplete_.empty() || !is_stable(),
                "timeouts of transactions during faults, because markers may have to wait"))
    return watch_.observe_instability();
  report(rule_sets::stable_transactions, watch_.observe_stability(state_.now(), coordinated),
         coordinated.size());
}

/// Adds the ongoing and prepared transactions. Returns false if a coordinator is missing.
bool TransactionMonitor::read_coordinators(
    RunningServers servers, const metadata::TopicImage& topic,
    std::vector<checkers::CoordinatedTransaction>& coordinated) const {
  for (const metadata::PartitionRecord& record : topic.partitions) {
    const RunningServer* const server = acting_leader(servers, record).server;
    if (server == nullptr) return false;
    const auto shard = server->broker->transactions().shards().of_partition(record.partition);
    if (!shard) return false;
    for (const auto& [id, entry] : (*shard)->machine<transaction::TransactionMachine>().entries()) {
      const transaction::Transaction& known = entry.transaction;
      if (known.state != transaction::State::ongoing && !known.is_prepared()) continue;
      coordinated.push_back({id, known.producer.id, known.started_ms, known.timeout_ms * 1ms,
                             known.is_prepared(), known.partitions,
                             has_wrong_clocks(state_.scenario) ? record.leader_epoch : -1});
    }
  }
  return true;
}

void TransactionMonitor::follow_partitions(RunningServers servers) {
  const auto forget_all = [this] {
    open_.clear();
    incomplete_.clear();
  };
  const auto update = [&](const metadata::TopicImage& topic,
                          const metadata::PartitionRecord& record) {
    const TopicIdPartition id{topic.id, record.partition};
    open_.erase(id);
    incomplete_.erase(id);
    const Partition* const leader = acting_leader(servers, record).partition;
    if (leader == nullptr || record.isr.size() != record.replicas.size()) incomplete_.insert(id);
    if (leader == nullptr || topic.name == metadata::transactions_topic) return;
    for (const auto& [producer, entry] : leader->log().producers().entries()) {
      if (entry.transaction_start)
        open_[id].push_back({leader->topic_partition(), producer, *entry.transaction_start});
    }
  };
  changes_.take(servers, forget_all, update);
}

// The proof of a majority's progress freezes servers, and no fault is in force for that.
bool TransactionMonitor::is_stable() const {
  return state_.stopping ||
         (state_.spec.liveness.core == CoreKind::all && state_.run.faults_in_force().empty());
}

}  // namespace faultline::harness
