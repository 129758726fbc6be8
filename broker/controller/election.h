// settle(): decides a partition's leader, ISR and eligible replicas, after every kind of event.
//
// Whatever happens (a broker is fenced, comes back, loses its disk, leaves; a leader reports its ISR; an operator asks), it comes
// down to a change of a partition's record, after which ISR, ELR, leader and epochs must fit together again. Doing that in one
// place is what keeps the rules the same for all of them:
//
//   - fenced and departing brokers, and those that may have lost data, leave the ISR;
//   - while the ISR is smaller than the minimum, nothing is committed. So replicas that leave it, and those that were eligible
//     before, still have all committed records: ELR = (old ISR and old ELR) - new ISR - those that may have lost data. With the
//     ISR large enough it is empty (KIP-966);
//   - members of the ELR with damaged logs are remembered: if no other replica is left, the longest of their logs is the best. A
//     replica that comes back with another disk has kept nothing, and is forgotten. If it is unknown which of the two has
//     happened, all replicas are asked;
//   - a leader is elected from the ISR; from the ELR only if the ISR is empty; from the rest only if loss is allowed;
//   - every change of the leader, also to none, is a new leader epoch; every change is a new partition epoch.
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
  online,     // keep the leader; without one, the first candidate in the order of the replicas
  preferred,  // the first replica, if it is in the ISR
  unclean,    // as online; without a candidate, the active replica with the longest log, whatever it lacks
};

struct ElectionRules {
  const ClusterImage& image;
  /// as configured; capped at the number of replicas when it is used
  std::int32_t min_insync_replicas = 1;
  bool unclean_allowed = false;  // unclean.leader.election.enable
  // For an unclean election: the replicas with the longest logs, as far as that is known.
  BrokerId longest_log = no_broker;
  BrokerId longest_established = no_broker;  // among the replicas that are not still being added
  bool eligible_leaders = true;              // false: only the last member of the ISR may lead again, as in Kafka 3
  bool compares_logs = true;                 // false: without an ISR and an ELR the last leader leads again, as in Kafka 4
};

/// A change of a partition. Fields that are not set stay as they are.
struct PartitionChange {
  std::optional<std::vector<BrokerId>> isr{};
  std::vector<BrokerId> lost_data{};  // replicas that may lack records that they have acknowledged
  std::vector<BrokerId> lost_disk{};  // replicas that have lost all their records
  /// It is unknown whether data or the whole disk was lost. If no other replica is left, all logs
  /// are compared.
  bool ask_all = false;
  std::optional<std::vector<BrokerId>> replicas{};
  std::optional<std::vector<BrokerId>> adding{};
  std::optional<std::vector<BrokerId>> removing{};
  std::optional<bool> recovering{};
  bool forget_elr = false;  // the ELR is no longer valid, because min.insync.replicas has changed
  Election election = Election::online;
  BrokerId elect_unclean = no_broker;  // elect this replica, and lose the records that it lacks
};

/// Whether the partition has no leader, and no replica is known to have all committed records: then only a comparison of the logs
/// helps.
inline bool needs_log_ends(const PartitionRecord& partition) {
  return partition.leader == no_broker && partition.isr.empty() && partition.elr.empty() && !partition.last_known_elr.empty();
}

/// Returns the partition after `change`, with all rules applied, or nothing if the partition is
/// unchanged.
std::optional<PartitionRecord> settle(const PartitionRecord& before, const PartitionChange& change, const ElectionRules& rules);

}  // namespace faultline::controller
