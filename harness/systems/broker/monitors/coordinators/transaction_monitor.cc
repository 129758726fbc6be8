#include "harness/systems/broker/monitors/coordinators/transaction_monitor.h"

#include <vector>

#include "broker/coordinator/transaction_coordinator.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/broker/monitors/logs/commit_monitor.h"

namespace faultline::harness {
namespace {

/// The unfinished transactions at one moment, as the coordinators and the partition leaders see
/// them.
struct TransactionSnapshot {
  bool trusts_clocks = true;
  std::vector<checkers::CoordinatedTransaction> coordinated;
  std::vector<checkers::OpenTransaction> open;
  std::size_t shards = 0;
  bool whole = true;  // Whether every partition has a leader and all replicas are in sync.

  void add_shard(const coordinator::Shard& shard, std::int32_t leader_epoch) {
    ++shards;
    for (const auto& [id, entry] : shard.machine<transaction::TransactionMachine>().entries()) {
      const transaction::Transaction& known = entry.transaction;
      if (known.state != transaction::State::ongoing && !known.is_prepared()) continue;
      coordinated.push_back({id, known.producer.id, known.started_ms, known.timeout_ms * 1ms,
                             known.is_prepared(), known.partitions,
                             trusts_clocks ? -1 : leader_epoch});
    }
  }

  void add_open(const Partition& partition) {
    for (const auto& [id, entry] : partition.log().producers().entries()) {
      if (entry.transaction_start)
        open.push_back({partition.topic_partition(), id, *entry.transaction_start});
    }
  }

  void add_partition(std::span<const RunningServer> servers, const metadata::TopicImage& topic,
                     const metadata::PartitionRecord& record) {
    for (const RunningServer& server : servers) {
      if (server.broker->node_id() != record.leader) continue;
      const auto partition = server.broker->replicas().partition(topic.id, record.partition);
      if (!partition || !(*partition)->check_leader_epoch(record.leader_epoch)) break;
      whole = whole && record.isr.size() == record.replicas.size();
      if (topic.name != metadata::transactions_topic) return add_open(**partition);
      if (const auto shard = server.broker->transactions().shards().of_partition(record.partition))
        add_shard(**shard, record.leader_epoch);
      return;
    }
    whole = false;
  }
};

}  // namespace

void TransactionMonitor::check(BrokerState& state, std::span<const RunningServer> servers,
                               bool is_stable) {
  const metadata::ClusterImage* image = newest_image(servers);
  const metadata::TopicImage* coordinating =
      image == nullptr ? nullptr : image->topic(metadata::transactions_topic);
  if (coordinating == nullptr || image->applied() < applied_) return watch_.observe_instability();
  applied_ = image->applied();

  TransactionSnapshot sight;
  sight.trusts_clocks = !has_wrong_clocks(state.scenario);
  for (const auto& [id, topic] : image->topics()) {
    for (const metadata::PartitionRecord& record : topic.partitions)
      sight.add_partition(servers, topic, record);
  }
  if (state.run.skips(
          sight.shards < coordinating->partitions.size(),
          "open transactions while a coordinator was missing, because that one may know them"))
    return watch_.observe_instability();

  std::erase_if(sight.open, [&](const checkers::OpenTransaction& open) {
    return state.run.skips(!state.keeps_committed(open.partition.topic),
                           "open transactions in topics that may lose committed markers");
  });
  if (!state.run.skips(!state.keeps_committed(coordinating->name),
                       "open transactions whose coordinators may lose committed states"))
    state.report(rule_sets::open_transactions,
                 checkers::check_open_transactions(sight.open, sight.coordinated),
                 sight.open.size());

  if (state.run.skips(!is_stable || !sight.whole,
                      "timeouts of transactions during faults, because markers may have to wait"))
    return watch_.observe_instability();
  state.report(rule_sets::stable_transactions,
               watch_.observe_stability(state.now(), sight.coordinated), sight.coordinated.size());
}

}  // namespace faultline::harness
