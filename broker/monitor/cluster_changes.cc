#include "broker/monitor/cluster_changes.h"

#include <algorithm>
#include <optional>
#include <variant>

#include "base/topic_partition.h"
#include "broker/config/effective_config.h"

namespace faultline {
namespace {

class ChangeFinder {
 public:
  ChangeFinder(const metadata::ClusterImage& image, const BrokerConfig& config)
      : image_(image), config_(config) {}

  void take(const metadata::BrokerRecord& after) {
    const metadata::BrokerRecord* before =
        latest(brokers_, after.broker_id, after, image_.broker(after.broker_id));
    const auto tell = [&](ChangeKind kind) { add(kind, after.broker_id, {}); };

    if (before != nullptr && !before->fenced && after.fenced)
      tell(before->shutting_down || after.shutting_down ? ChangeKind::broker_left
                                                        : ChangeKind::broker_fenced);
    if (before == nullptr || before->broker_epoch != after.broker_epoch)
      tell(ChangeKind::broker_registered);
    if (before != nullptr && !before->shutting_down && after.shutting_down && !after.fenced)
      tell(ChangeKind::broker_leaving);
    if ((before == nullptr || before->fenced) && !after.fenced) tell(ChangeKind::broker_unfenced);
  }

  void take(const metadata::RemoveBrokerRecord& record) {
    add(ChangeKind::broker_unregistered, record.broker_id, {});
  }
  void take(const metadata::TopicRecord& record) {
    add(ChangeKind::topic_created, metadata::no_broker, record.name);
  }

  void take(const metadata::RemoveTopicRecord& record) {
    if (const auto* topic = image_.topic(record.topic_id))
      add(ChangeKind::topic_deleted, metadata::no_broker, topic->name);
  }

  void take(const metadata::PartitionRecord& after) {
    const metadata::PartitionRecord* known = image_.partition(after.topic_id, after.partition);
    if (known == nullptr) return;
    const metadata::PartitionRecord& before =
        *latest(partitions_, {after.topic_id, after.partition}, after, known);
    const std::string& topic = image_.topic(after.topic_id)->name;
    if (before.leader != after.leader) compare_leaders(before, after, topic);

    // When a partition goes offline or comes back online, its ISR change is implied and is not
    // reported.
    if (after.leader == metadata::no_broker) return;
    const bool was_online = before.leader != metadata::no_broker;
    if (was_online) compare_in_sync_sets(before, after, topic);

    const bool is_below = is_below_minimum(after, topic);
    if (is_below != (was_online && is_below_minimum(before, topic)))
      add(is_below ? ChangeKind::below_min_isr : ChangeKind::min_isr_restored, metadata::no_broker,
          topic, after.partition);
  }

  /// Other records do not affect the health of the cluster.
  void take(const auto& /*record*/) {}

  ClusterChanges found;

 private:
  /// Stores `next` as the latest record for `key`, and returns the previous record. One log entry
  /// may have several records for the same key. For the first of them, the previous record is
  /// `in_image`.
  template <class Key, class Record>
  static const Record* latest(std::map<Key, const Record*>& seen, const Key& key,
                              const Record& next, const Record* in_image) {
    return std::exchange(seen.try_emplace(key, in_image).first->second, &next);
  }

  ChangeSummary& add(ChangeKind kind, metadata::BrokerId broker, const std::string& topic,
                     std::int32_t partition = -1) {
    ChangeSummary& summary = found.summaries[{kind, broker}];
    ++summary.count;
    if (!topic.empty() && summary.examples.size() < ChangeSummary::examples_max)
      summary.examples.push_back(partition < 0 ? topic
                                               : to_string(TopicPartition{topic, partition}));
    return summary;
  }

  void compare_leaders(const metadata::PartitionRecord& before,
                       const metadata::PartitionRecord& after, const std::string& topic) {
    if (after.leader == metadata::no_broker) {
      add(ChangeKind::partition_offline, before.leader, topic, after.partition);
      return;
    }
    if (before.leader == metadata::no_broker) {
      add(ChangeKind::partition_online, after.leader, topic, after.partition);
    } else {
      add(ChangeKind::leader_moved, before.leader, topic, after.partition)
          .new_leaders.insert(after.leader);
    }

    const bool had_all_records = metadata::contains(before.isr, after.leader) ||
                                 metadata::contains(before.elr, after.leader);
    if (!after.recovering || had_all_records) return;
    add(ChangeKind::unclean_election, after.leader, topic, after.partition);
    found.unclean_elections.push_back({topic, after.partition});
  }

  void compare_in_sync_sets(const metadata::PartitionRecord& before,
                            const metadata::PartitionRecord& after, const std::string& topic) {
    bool shrank = false;
    bool expanded = false;
    // Only current replicas are compared, because a replica that was moved away has not fallen
    // behind.
    for (const metadata::BrokerId replica : after.replicas) {
      const bool is_in_sync = metadata::contains(after.isr, replica);
      if (is_in_sync == metadata::contains(before.isr, replica)) continue;
      add(is_in_sync ? ChangeKind::isr_expanded : ChangeKind::isr_shrank, replica, topic,
          after.partition);
      (is_in_sync ? expanded : shrank) = true;
    }

    if (after.leader == config_.node_id) {
      found.own_isr_shrinks += shrank ? 1 : 0;
      found.own_isr_expands += expanded ? 1 : 0;
    }
  }

  bool is_below_minimum(const metadata::PartitionRecord& partition, const std::string& topic) {
    if (!defaults_) defaults_ = effective_broker_config(config_, image_).topic_defaults;
    if (std::exchange(min_isr_topic_, &topic) != &topic)
      min_isr_ = min_isr_of(*defaults_, image_, topic);
    return partition.isr.size() <
           replication::effective_min_isr(min_isr_, partition.replicas.size());
  }

  const metadata::ClusterImage& image_;
  const BrokerConfig& config_;
  std::map<metadata::BrokerId, const metadata::BrokerRecord*> brokers_;
  std::map<TopicIdPartition, const metadata::PartitionRecord*> partitions_;
  // These members cache the settings of the last topic. A topic's records are consecutive, so its
  // settings are parsed only once.
  std::optional<TopicConfig> defaults_;
  const std::string* min_isr_topic_ = nullptr;
  std::int32_t min_isr_ = 1;
};

}  // namespace

void ClusterChanges::merge_summaries(const ClusterChanges& later) {
  for (const auto& [key, more] : later.summaries) {
    ChangeSummary& summary = summaries[key];
    summary.count += more.count;
    summary.new_leaders.insert(more.new_leaders.begin(), more.new_leaders.end());
    summary.examples.insert(summary.examples.end(), more.examples.begin(), more.examples.end());
    summary.examples.resize(std::min(summary.examples.size(), ChangeSummary::examples_max));
  }
}

ClusterChanges changes_of(const std::vector<metadata::Record>& records,
                          const metadata::ClusterImage& image, const BrokerConfig& config,
                          void (*pause)()) {
  ChangeFinder finder(image, config);
  for (const metadata::Record& record : records) {
    std::visit([&](const auto& body) { finder.take(body); }, record);
    if (pause != nullptr) pause();
  }
  return std::move(finder.found);
}

std::int32_t min_isr_of(const TopicConfig& defaults, const metadata::ClusterImage& image,
                        std::string_view topic) {
  const metadata::ConfigValues& own = image.config(metadata::ConfigScope::topic, topic);
  return own.empty() ? defaults.min_insync_replicas
                     : with_overrides(defaults, own).min_insync_replicas;
}

}  // namespace faultline
