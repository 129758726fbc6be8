// A pin is a Config record of scope -1, whose name is the topic's id and whose key is the
// partition's index. Its value is `pinned`, or `growing to 1,2` for the controller's last move. If
// the new broker stops before it is in sync, the partition goes on without it.
#include "broker/controller/internal_replicas.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/check.h"
#include "broker/controller/controller.h"
#include "broker/controller/reassignment.h"
#include "broker/metadata/topic_name.h"

namespace faultline::controller {

using metadata::contains;

namespace {

// A partition's record of `pin_scope` has this value, or that of growth_mark().
constexpr std::string_view pin_mark = "pinned";

/// Tells the controller's own reassignment to `replicas` from an operator's.
std::string growth_mark(const std::vector<BrokerId>& replicas) {
  return fmt::format("growing to {}", fmt::join(replicas, ","));
}

std::optional<std::string> mark_of(const ClusterImage& image, const PartitionRecord& partition) {
  const metadata::ConfigValues& marks = image.config(pin_scope, to_string(partition.topic_id));
  const auto found = marks.find(std::to_string(partition.partition));
  return found == marks.end() ? std::nullopt : std::optional(found->second);
}

metadata::ConfigRecord mark_record(const PartitionRecord& partition,
                                   std::optional<std::string> mark) {
  return {pin_scope, to_string(partition.topic_id), std::to_string(partition.partition),
          std::move(mark)};
}

/// Returns the replicas without the inactive brokers that a growth is adding. Those count towards
/// the minimum ISR size, so they would stop the writes that the partition took before.
std::vector<BrokerId> without_failed_growth(const ClusterImage& image,
                                            const PartitionRecord& partition) {
  std::vector<BrokerId> replicas = partition.replicas;
  if (partition.leader == metadata::no_broker) return replicas;
  if (mark_of(image, partition) != growth_mark(replicas)) return replicas;
  std::erase_if(replicas,
                [&](BrokerId id) { return contains(partition.adding, id) && !image.active(id); });
  return replicas;
}

}  // namespace

bool is_pinned(const ClusterImage& image, const PartitionRecord& partition) {
  return mark_of(image, partition) == pin_mark;
}

std::vector<BrokerId> grown_replicas(const ClusterImage& image, const PartitionRecord& partition,
                                     std::size_t factor, const std::set<BrokerId>& available) {
  std::vector<BrokerId> replicas = partition.replicas;
  if (reassigning(partition)) return without_failed_growth(image, partition);
  if (replicas.size() >= factor || partition.isr.size() < replicas.size()) return replicas;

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
  const PartitionRecord& partition = *image_.partition(id.topic_id, id.partition);
  const std::optional<std::string> mark =
      pinned ? std::optional<std::string>(pin_mark) : std::nullopt;
  if (mark_of(image_, partition) != mark) decide(mark_record(partition, mark));
}

void Controller::grow_internal_topics() {
  for (const std::string_view name : {metadata::offsets_topic, metadata::transactions_topic}) {
    const metadata::TopicImage* topic = image_.topic(name);
    if (topic == nullptr) continue;
    const std::size_t factor = internal_replication(name);
    const auto is_short = [&](const PartitionRecord& one) {
      return one.replicas.size() - one.adding.size() < factor;
    };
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
      ENSURE(wanted.size() <= std::max(factor, partition.replicas.size()));
      // If a limit refuses the move, the next tick tries again.
      if (!move_replicas(PartitionRecord(partition), wanted)) continue;
      decide(mark_record(partition, growth_mark(wanted)));
    }
  }
}

}  // namespace faultline::controller
