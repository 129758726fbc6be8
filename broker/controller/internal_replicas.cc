#include "broker/controller/internal_replicas.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/check.h"
#include "broker/controller/controller.h"
#include "broker/controller/reassignment.h"
#include "broker/metadata/topic_name.h"

namespace faultline::controller {

using metadata::contains;

bool is_pinned(const ClusterImage& image, const PartitionRecord& partition) {
  return image.config(pin_scope, to_string(partition.topic_id))
      .contains(std::to_string(partition.partition));
}

std::vector<BrokerId> grown_replicas(const ClusterImage& image, const PartitionRecord& partition,
                                     std::size_t factor, const std::set<BrokerId>& available) {
  std::vector<BrokerId> replicas = partition.replicas;
  if (replicas.size() >= factor || partition.isr.size() < replicas.size()) return replicas;
  if (reassigning(partition)) return replicas;

  std::vector<BrokerId> candidates;
  for (const BrokerId id : available) {
    if (!contains(replicas, id)) candidates.push_back(id);
  }
  if (candidates.empty()) return replicas;
  if (is_pinned(image, partition)) return replicas;

  const auto cost = [&](BrokerId candidate) {
    const auto shares_rack = [&](BrokerId id) {
      return image.broker(id)->rack == image.broker(candidate)->rack;
    };
    const auto is_held = [&](const PartitionRecord& other) {
      return contains(other.replicas, candidate);
    };
    return std::pair(std::ranges::count_if(replicas, shares_rack),
                     std::ranges::count_if(image.topic(partition.topic_id)->partitions, is_held));
  };
  while (replicas.size() < factor && !candidates.empty()) {
    const auto best = std::ranges::min_element(candidates, {}, cost);
    replicas.push_back(*best);
    candidates.erase(best);
  }
  return replicas;
}

bool is_pinned_after_move(const ClusterImage& image, const PartitionRecord& partition,
                          std::size_t factor, const std::vector<BrokerId>& wanted) {
  if (wanted.size() >= factor) return false;

  std::vector<BrokerId> target = partition.replicas;
  std::erase_if(target, [&](BrokerId id) { return contains(partition.removing, id); });
  const bool drops_active_broker = std::ranges::any_of(
      target, [&](BrokerId id) { return image.active(id) && !contains(wanted, id); });
  return is_pinned(image, partition) || drops_active_broker || wanted.size() < target.size();
}

std::size_t Controller::internal_replication(std::string_view topic) const {
  if (!serves_coordinators(topic)) return 0;
  const std::int32_t factor = topic == metadata::offsets_topic ? config_.offsets_replication
                                                               : config_.transactions_replication;
  return static_cast<std::size_t>(
      factor == -1 ? std::max(config_.default_replication, usual_replication) : factor);
}

void Controller::set_pinned(const TopicIdPartition& id, bool pinned) {
  if (is_pinned(image_, *image_.partition(id.topic_id, id.partition)) == pinned) return;
  decide(metadata::ConfigRecord{pin_scope, to_string(id.topic_id), std::to_string(id.partition),
                                pinned ? std::optional<std::string>("pinned") : std::nullopt});
}

void Controller::grow_internal_topics() {
  for (const std::string_view name : {metadata::offsets_topic, metadata::transactions_topic}) {
    const metadata::TopicImage* topic = image_.topic(name);
    if (topic == nullptr) continue;
    const std::size_t factor = internal_replication(name);
    const auto is_short = [&](const PartitionRecord& one) { return one.replicas.size() < factor; };
    if (std::ranges::none_of(topic->partitions, is_short)) continue;

    // Only a heartbeat says whether a broker's file cordons it, and a new controller has had none.
    const std::set<BrokerId> cordoned = cordoned_brokers();
    std::set<BrokerId> available;
    for (const auto& [id, broker] : image_.brokers()) {
      const bool was_heard = sessions_.applied(id).value_or(0) > 0;
      if (broker.active() && was_heard && !cordoned.contains(id)) available.insert(id);
    }

    // A decision replaces the partition's record in place, so the loop stays valid.
    for (const PartitionRecord& partition : topic->partitions) {
      const std::vector<BrokerId> wanted = grown_replicas(image_, partition, factor, available);
      if (wanted == partition.replicas) continue;
      ENSURE(wanted.size() <= factor);
      // If a limit refuses the move, the next tick tries again.
      static_cast<void>(move_replicas(PartitionRecord(partition), wanted));
    }
  }
}

}  // namespace faultline::controller
