// ClusterChanges: summarizes metadata records for an operator.
//
// A broker failure changes thousands of partitions in the same way. So changes of one kind that
// concern the same broker form one summary, with a count and the first few names. The result is a
// pure function of the records and the preceding image.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/topic_partition.h"
#include "broker/config/broker_config.h"
#include "broker/metadata/image.h"

namespace faultline {

/// The kinds are in reporting order: causes come before their effects. The comments say which
/// broker a change concerns.
enum class ChangeKind : std::uint8_t {
  broker_registered,
  broker_leaving,
  broker_left,  // The broker was fenced after it had asked to leave.
  broker_fenced,
  broker_unfenced,
  broker_unregistered,
  topic_created,
  topic_deleted,
  leader_moved,       // The summary names the old leader.
  unclean_election,   // The summary names the new leader.
  partition_offline,  // The summary names the old leader.
  partition_online,   // The summary names the new leader.
  isr_shrank,         // The summary names the replica that has left the ISR.
  isr_expanded,       // The summary names the replica that has joined the ISR.
  below_min_isr,
  min_isr_restored,
};

struct ChangeSummary {
  static constexpr std::size_t examples_max = 3;

  std::int64_t count = 0;
  std::vector<std::string> examples;         // The names of some affected partitions or topics.
  std::set<metadata::BrokerId> new_leaders;  // This set is used only for leader_moved.
};

struct ClusterChanges {
  /// The key has no_broker for the kinds that concern no broker.
  std::map<std::pair<ChangeKind, metadata::BrokerId>, ChangeSummary> summaries;
  // The ISR counts cover only the partitions that this node leads after the change. So a sum over
  // all brokers counts each change once.
  std::int64_t own_isr_shrinks = 0;
  std::int64_t own_isr_expands = 0;
  std::vector<TopicPartition> unclean_elections;

  /// Checks only the first summary, because broker changes sort before all other kinds.
  bool has_broker_changes() const {
    return !summaries.empty() && summaries.begin()->first.first < ChangeKind::topic_created;
  }
  /// Adds the summaries of later changes.
  void merge_summaries(const ClusterChanges& later);
};

/// Returns what `records` change in `image`. `config` is this node's configuration. `pause` is
/// called between records, and may suspend if `image` does not change meanwhile.
ClusterChanges changes_of(const std::vector<metadata::Record>& records,
                          const metadata::ClusterImage& image, const BrokerConfig& config,
                          void (*pause)() = nullptr);

/// Returns a topic's min.insync.replicas. `defaults` holds the effective topic defaults.
std::int32_t min_isr_of(const TopicConfig& defaults, const metadata::ClusterImage& image,
                        std::string_view topic);

/// Replicas that a reassignment is adding do not count as missing.
inline bool is_under_replicated(const metadata::PartitionRecord& partition) {
  return partition.isr.size() + partition.adding.size() < partition.replicas.size();
}

}  // namespace faultline
