#include "harness/systems/broker/faults/target_nodes.h"

#include <string>
#include <variant>

#include "broker/coordinator/common/key_partition.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/broker/faults/replaceable.h"

namespace faultline::harness {
namespace {

/// Returns the server that leads the quorum. If two servers believe that they lead, the newer term
/// wins.
const RunningServer* active_controller(RunningServers servers) {
  const RunningServer* active = nullptr;
  for (const RunningServer& server : servers) {
    const raft::Core& core = server.broker->quorum().core();
    if (core.leads() && (active == nullptr || core.term() > active->broker->quorum().core().term()))
      active = &server;
  }
  return active;
}

/// Returns whether the node is a leader that has committed nothing in its term.
bool committed_nothing(const raft::Core& core) {
  const auto* leader = std::get_if<raft::Leader>(&core.role());
  return leader != nullptr && core.commit_index() < leader->first;
}

std::vector<std::int32_t> coordinator_of(const Target& target,
                                         const metadata::ClusterImage& image) {
  const bool of_group = target.kind == Target::Kind::group_coordinator;
  const metadata::TopicImage* topic =
      image.topic(of_group ? metadata::offsets_topic : metadata::transactions_topic);
  if (topic == nullptr || topic->partitions.empty()) return {};
  const std::int32_t index = coordinator::partition_of_key(target.key, topic->partitions.size());
  const std::int32_t leader = topic->partitions[static_cast<std::size_t>(index)].leader;
  return leader < 0 ? std::vector<std::int32_t>{} : std::vector{leader};
}

}  // namespace

std::vector<std::int32_t> ids_of(const Target& target, RunningServers servers,
                                 const DamageLedger& damage) {
  const bool next = target.kind == Target::Kind::next_controller;
  if (next || target.kind == Target::Kind::active_controller) {
    const RunningServer* active = active_controller(servers);
    const bool found =
        active != nullptr && (!next || committed_nothing(active->broker->quorum().core()));
    return found ? std::vector{active->broker->node_id()} : std::vector<std::int32_t>{};
  }

  const metadata::ClusterImage* image = newest_image(servers);
  if (image == nullptr) return {};
  if (!target.key.empty()) return coordinator_of(target, *image);
  if (target.kind == Target::Kind::replaceable_broker) {
    const std::vector<std::int32_t> all = replaceable_brokers(*image, servers, damage);
    // Vary the choice, so that the first candidate is not always picked.
    return all.empty() ? all
                       : std::vector{all[static_cast<std::size_t>(image->applied()) % all.size()]};
  }

  for (const auto& [id, topic] : image->topics()) {
    for (const metadata::PartitionRecord& record : topic.partitions) {
      if (topic.name + "-" + std::to_string(record.partition) != target.partition) continue;
      if (target.kind == Target::Kind::leader) {
        return record.leader < 0 ? std::vector<std::int32_t>{} : std::vector{record.leader};
      }
      std::vector<std::int32_t> followers = record.replicas;
      std::erase(followers, record.leader);
      if (target.kind == Target::Kind::follower && !followers.empty()) followers.resize(1);
      return followers;
    }
  }
  return {};
}

}  // namespace faultline::harness
