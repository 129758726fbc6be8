// settle(): decides a partition's leader, ISR and eligible replicas, after every kind of event.
//
// Many events change a partition's record: a broker is fenced, returns, loses its disk or leaves; a
// leader reports its ISR; an operator sends a request. After each change, the ISR, the ELR, the
// leader and the epochs must be consistent again. One function does this, so that the same rules
// apply to all events:
//
// - A broker leaves the ISR if it is fenced, is shutting down, or may have lost data.
// - Nothing is committed while the ISR is below its minimum size. So replicas that leave the ISR,
//   and replicas that were already eligible, still have all committed records: ELR = (old ISR + old
//   ELR) - new ISR - replicas that may have lost data. The ELR is empty when the ISR is large
//   enough (KIP-966).
// - ELR members with damaged logs are remembered, because the longest of their logs is the best
//   choice if no other replica is left. A replica that returns with a different disk has no
//   records, and is forgotten. If the controller cannot tell these two cases apart, it asks all
//   replicas.
// - The leader is elected from the ISR. It comes from the ELR only if the ISR is empty, and from
//   the other replicas only if data loss is allowed.
// - Every leader change starts a new leader epoch, even a change to no leader. Every change of any
//   kind starts a new partition epoch.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/metadata/image.h"

namespace faultline::controller {

using metadata::BrokerEpoch;
using metadata::BrokerId;
using metadata::ClusterImage;
using metadata::no_broker;
using metadata::PartitionRecord;

/// How a leader is chosen.
enum class Election : std::uint8_t {
  online,  // Keeps the leader. If there is no leader, elects the first candidate in replica order.
  preferred,  // Elects the first replica if it is in the ISR.
  /// Works like `online`. If there is no candidate, elects the active replica with the longest log,
  /// even if it lacks records.
  unclean,
};

struct ElectionRules {
  const ClusterImage& image;
  /// The configured value. It is capped at the number of replicas when it is used.
  std::int32_t min_insync_replicas = 1;
  bool unclean_allowed = false;  // unclean.leader.election.enable
  // For an unclean election: the replicas with the longest logs, as far as that is known.
  BrokerId longest_log = no_broker;
  /// The replica with the longest log, ignoring replicas that are still being added.
  BrokerId longest_established = no_broker;
  /// If this is false, only the last member of the ISR may lead again, as in Kafka 3.
  bool eligible_leaders = true;
  /// If this is false, the last leader leads again when the ISR and ELR are empty, as in Kafka 4.
  bool compares_logs = true;
};

/// A change of a partition. Fields that are not set stay as they are.
struct PartitionChange {
  std::optional<std::vector<BrokerId>> isr{};
  /// The replicas that may lack records that they have acknowledged.
  std::vector<BrokerId> lost_data{};
  std::vector<BrokerId> lost_disk{};  // The replicas that have lost all their records.
  /// Set if it is unknown whether a replica lost some data or its whole disk. If no other replica
  /// is left, all logs are then compared.
  bool ask_all = false;
  std::optional<std::vector<BrokerId>> replicas{};
  std::optional<std::vector<BrokerId>> adding{};
  std::optional<std::vector<BrokerId>> removing{};
  std::optional<bool> recovering{};
  bool forget_elr = false;  // The ELR is no longer valid, because min.insync.replicas has changed.
  Election election = Election::online;
  /// The replica to elect uncleanly. The records that it lacks are lost.
  BrokerId elect_unclean = no_broker;
  /// The last leader epoch in that replica's log. It exceeds the partition's epoch only if the
  /// metadata were restored from a backup.
  std::int32_t epoch_of_log = -1;
};

/// Whether the partition has no leader, and no replica is known to have all committed records: then
/// only a comparison of the logs helps.
inline bool needs_log_ends(const PartitionRecord& partition) {
  return partition.leader == no_broker && partition.isr.empty() && partition.elr.empty() &&
         !partition.last_known_elr.empty();
}

/// Returns the partition after `change`, with all rules applied, or nothing if the partition is
/// unchanged.
std::optional<PartitionRecord> settle(const PartitionRecord& before, const PartitionChange& change,
                                      const ElectionRules& rules);

}  // namespace faultline::controller
