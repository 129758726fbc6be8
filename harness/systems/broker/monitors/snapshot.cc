#include "harness/systems/broker/monitors/snapshot.h"

#include <utility>

#include "harness/systems/broker/monitors/cluster_monitor.h"

namespace faultline::harness {
namespace {

Snapshot::Server snapshot_of_server(const RunningServer& server) {
  const raft::Core& core = server.broker->quorum().core();
  return {.name = server.name,
          .votes = core.voters().contains(core.self()),
          .leads = core.leads(),
          .term = core.term().value(),
          .last_term = core.log().last().term.value(),
          .uncommitted = core.log().last().index.value() - core.commit_index().value()};
}

Snapshot::Replica snapshot_of_replica(const metadata::PartitionRecord& record, std::int32_t broker,
                                      std::span<const RunningServer> servers) {
  Snapshot::Replica replica{.broker = broker};
  if (replication::contains(record.isr, broker)) replica.standing = Snapshot::Standing::in_sync;
  if (replication::contains(record.elr, broker)) replica.standing = Snapshot::Standing::eligible;

  for (const RunningServer& server : servers) {
    if (server.broker->node_id() != broker) continue;
    replica.role = Snapshot::Role::idle;
    const auto found = server.broker->replicas().partition(record.topic_id, record.partition);
    if (!found) break;

    const Partition& held = **found;
    replica.leader_epoch = held.leader_epoch();
    if (replica.leader_epoch != replication::no_epoch)
      replica.role = held.leads() ? Snapshot::Role::leader : Snapshot::Role::follower;
    replica.proposes = held.leads() && !held.leading()->isr().may_propose();
    replica.last_epoch = held.log().epochs().latest().value_or(-1);
    replica.log_end = held.log_end_offset();
  }
  return replica;
}

}  // namespace

Snapshot snapshot_of(const BrokerState& state, std::span<const RunningServer> servers) {
  Snapshot snapshot;
  for (const RunningServer& server : servers)
    snapshot.servers.push_back(snapshot_of_server(server));
  const metadata::ClusterImage* image = newest_image(servers);
  for (const Topic& stated : state.spec.topics) {
    const metadata::TopicImage* topic = image == nullptr ? nullptr : image->topic(stated.name);
    if (topic == nullptr) continue;
    for (const metadata::PartitionRecord& record : topic->partitions) {
      Snapshot::Partition partition{to_string(TopicPartition{stated.name, record.partition}),
                                    record.leader,
                                    record.leader_epoch,
                                    {}};
      for (const std::int32_t broker : record.replicas)
        partition.replicas.push_back(snapshot_of_replica(record, broker, servers));
      snapshot.partitions.push_back(std::move(partition));
    }
  }
  return snapshot;
}

}  // namespace faultline::harness
