// ClusterChanges: what metadata records mean to an operator, summed up.
//
// A broker that fails changes thousands of partitions in the same way. So changes of one kind that concern the same broker are
// one summary, with a count and the first few names. It is a pure function of the records and of the image before them.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/metadata/image.h"

namespace faultline {

/// The kinds are in reporting order: causes come before their effects. The comments say which
/// broker a change concerns.
enum class ChangeKind : std::uint8_t {
  broker_registered,
  broker_leaving,
  broker_left,  // was fenced after it had asked to leave
  broker_fenced,
  broker_unfenced,
  broker_unregistered,
  topic_created,
  topic_deleted,
  leader_moved,       // the old leader
  unclean_election,   // the new leader
  partition_offline,  // the old leader
  partition_online,   // the new leader
  isr_shrank,         // the replica that has left the in-sync set
  isr_expanded,       // the replica that has joined it
  below_min_isr,
  min_isr_restored,
};

struct ChangeSummary {
  static constexpr std::size_t examples_max = 3;

  std::int64_t count = 0;
  std::vector<std::string> examples;         // names of partitions or topics
  std::set<metadata::BrokerId> new_leaders;  // only for leader_moved
};

struct ClusterChanges {
  /// The key has no_broker for the kinds that concern no broker.
  std::map<std::pair<ChangeKind, metadata::BrokerId>, ChangeSummary> summaries;
  // The counts cover the partitions that this node leads after the change, so that sums over all
  // brokers count each change once.
  std::int64_t own_isr_shrinks = 0;
  std::int64_t own_isr_expands = 0;
  std::int64_t unclean_elections = 0;

  bool has_broker_changes() const { return !summaries.empty() && summaries.begin()->first.first < ChangeKind::topic_created; }
  /// Adds the summaries of later changes.
  void merge_summaries(const ClusterChanges& later);
};

/// Returns what `records` change in `image`. `config` is this node's configuration.
ClusterChanges changes_of(const std::vector<metadata::Record>& records, const metadata::ClusterImage& image,
                          const BrokerConfig& config);

/// The min.insync.replicas of a topic. `defaults`: the topic defaults in force.
std::int32_t min_isr_of(const TopicConfig& defaults, const metadata::ClusterImage& image, std::string_view topic);

/// Replicas that a reassignment is adding do not count as missing.
inline bool is_under_replicated(const metadata::PartitionRecord& partition) {
  return partition.isr.size() + partition.adding.size() < partition.replicas.size();
}

}  // namespace faultline
