#include "harness/systems/broker/monitors/snapshot.h"

#include <fmt/format.h>

namespace faultline::harness {
namespace {

Snapshot::Replica snapshot_of_replica(const metadata::PartitionRecord& record, std::int32_t broker,
                                      RunningServers servers) {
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

std::string live_partition(const Snapshot::Partition& partition) {
  std::string text =
      partition.leader < 0 ? "no leader" : fmt::format("broker-{} leads", partition.leader);
  text += fmt::format(" in epoch {}", partition.leader_epoch);
  for (const Snapshot::Replica& replica : partition.replicas) {
    if (replica.broker == partition.leader) continue;
    const bool in_sync = replica.standing == Snapshot::Standing::in_sync;
    const char* out_of_sync = replica.role == Snapshot::Role::down ? "down" : "lags";
    text += fmt::format("; broker-{} {}", replica.broker, in_sync ? "in sync" : out_of_sync);
    if (replica.standing == Snapshot::Standing::eligible) text += ", eligible";
    if (replica.role == Snapshot::Role::leader) text += ", believes that it leads";
  }
  return text;
}

}  // namespace

Snapshot::Server snapshot_of_server(const RunningServer& server) {
  const raft::Core& core = server.broker->quorum().core();
  return {.name = std::string(server.name),
          .votes = core.voters().contains(core.self()),
          .leads = core.leads(),
          .term = core.term().value(),
          .last_term = core.log().last().term.value(),
          .uncommitted = core.log().last().index.value() - core.commit_index().value()};
}

Snapshot::Partition snapshot_of_partition(const metadata::PartitionRecord& record,
                                          RunningServers servers) {
  Snapshot::Partition partition{{}, record.leader, record.leader_epoch, {}};
  partition.replicas.reserve(record.replicas.size());
  for (const std::int32_t broker : record.replicas)
    partition.replicas.push_back(snapshot_of_replica(record, broker, servers));
  return partition;
}

Snapshot snapshot_of(const KafkaSpec& spec, RunningServers servers) {
  Snapshot snapshot;
  for (const RunningServer& server : servers)
    snapshot.servers.push_back(snapshot_of_server(server));
  const metadata::ClusterImage* image = newest_image(servers);
  for (const Topic& stated : spec.topics) {
    const metadata::TopicImage* topic = image == nullptr ? nullptr : image->topic(stated.name);
    if (topic == nullptr) continue;
    for (const metadata::PartitionRecord& record : topic->partitions) {
      snapshot.partitions.push_back(snapshot_of_partition(record, servers));
      snapshot.partitions.back().name = to_string(TopicPartition{stated.name, record.partition});
    }
  }
  return snapshot;
}

std::vector<reports::Row> status_of(const Snapshot& snapshot) {
  std::string leaders;
  for (const Snapshot::Server& server : snapshot.servers) {
    if (server.leads)
      leaders += fmt::format("{}{} leads in term {}", leaders.empty() ? "" : "; ", server.name,
                             server.term);
  }
  std::vector<reports::Row> rows{{"quorum", leaders.empty() ? "no leader" : leaders}};
  for (const Snapshot::Partition& partition : snapshot.partitions)
    rows.push_back({partition.name, live_partition(partition)});
  return rows;
}

}  // namespace faultline::harness
