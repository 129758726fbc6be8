#include "harness/systems/broker/faults/replaceable.h"

#include <algorithm>
#include <memory>

namespace faultline::harness {
namespace {

class Copies {
 public:
  Copies(const metadata::ClusterImage& image, std::span<const RunningServer> servers,
         const DamageLedger& damage)
      : image_(image), servers_(servers), damage_(damage) {}

  bool can_spare(const RunningServer& server) const {
    if (!is_active_broker(server) || votes(server)) return false;
    // The contents of offline logs are unknown.
    if (!server.broker->replicas().offline().empty()) return false;
    return std::ranges::all_of(server.broker->replicas().partitions(),
                               [&](const std::shared_ptr<Partition>& partition) {
                                 return is_elsewhere(server, *partition);
                               });
  }

 private:
  bool is_active_broker(const RunningServer& server) const {
    const metadata::BrokerRecord* known = image_.broker(server.broker->node_id());
    return known != nullptr && known->active() &&
           known->broker_epoch == server.broker->lifecycle().epoch();
  }

  // Returns whether the server is a voter, will be a voter if the newest entry is committed, or
  // will be a voter again if that entry is lost.
  bool votes(const RunningServer& server) const {
    const raft::NodeId id(server.broker->node_id());
    return std::ranges::any_of(servers_, [&](const RunningServer& other) {
      const raft::Core& core = other.broker->quorum().core();
      return core.voters().find(id) != nullptr || core.voters_at_commit().find(id) != nullptr;
    });
  }

  bool is_elsewhere(const RunningServer& server, const Partition& partition) const {
    // A log that was emptied by deletion still holds the partition's next offset.
    if (partition.log_end_offset() == 0) return true;
    const metadata::PartitionRecord* record =
        image_.partition(partition.topic_id(), partition.id().partition);
    if (record == nullptr) return true;  // The partition was deleted.
    // The replica has a newer epoch than the image, so the newest metadata must be on a stopped
    // server.
    if (partition.leader_epoch() > record->leader_epoch) return false;

    const bool may_be_repair_source =
        std::ranges::any_of(record->replicas, [&](std::int32_t replica) {
          return replica != server.broker->node_id() &&
                 damage_.affected_log(partition.topic_partition(), replica);
        });
    return std::ranges::any_of(servers_, [&](const RunningServer& other) {
      if (damage_.affected_log(partition.topic_partition(), other.broker->node_id())) return false;
      if (other.broker == server.broker || !is_active_broker(other)) return false;
      if (!has_all(other, *record) || !leader_counts(other, *record)) return false;
      return !may_be_repair_source || has_whole_log(*replica_on(other, *record), partition);
    });
  }

  static std::shared_ptr<Partition> replica_on(const RunningServer& server,
                                               const metadata::PartitionRecord& record) {
    const auto found = server.broker->replicas().partition(record.topic_id, record.partition);
    return found ? *found : nullptr;
  }

  static bool has_all(const RunningServer& server, const metadata::PartitionRecord& record) {
    const std::shared_ptr<Partition> replica = replica_on(server, record);
    return replica != nullptr && !replica->log().fenced() &&
           replication::contains(record.isr, server.broker->node_id());
  }

  // Returns whether the leader also considers `member` in sync. The controller may have sent the
  // leader a newer ISR than any server's metadata contain.
  bool leader_counts(const RunningServer& member, const metadata::PartitionRecord& record) const {
    const auto leader = std::ranges::find_if(
        servers_, [&](const RunningServer& one) { return one.broker->node_id() == record.leader; });
    if (leader == servers_.end()) return true;
    const std::shared_ptr<Partition> replica = replica_on(*leader, record);
    if (replica == nullptr || !replica->leads()) return false;
    return replication::contains(replica->leading()->isr().committed().isr,
                                 member.broker->node_id());
  }

  const metadata::ClusterImage& image_;
  const std::span<const RunningServer> servers_;
  const DamageLedger& damage_;
};

}  // namespace

bool has_whole_log(const Partition& copy, const Partition& original) {
  return copy.leader_epoch() == original.leader_epoch() &&
         copy.log().epochs().last_written(0, copy.log_end_offset()) ==
             original.log().epochs().last_written(0, original.log_end_offset()) &&
         copy.log().durable_end() >= original.log_end_offset();
}

std::vector<std::int32_t> replaceable_brokers(const metadata::ClusterImage& image,
                                              std::span<const RunningServer> servers,
                                              const DamageLedger& damage) {
  const Copies copies(image, servers, damage);
  std::vector<std::int32_t> ids;
  for (const RunningServer& server : servers) {
    if (server.broker->config().has_broker_role() && copies.can_spare(server))
      ids.push_back(server.broker->node_id());
  }
  return ids;
}

}  // namespace faultline::harness
