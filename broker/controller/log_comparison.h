// Decides when a partition's logs may be compared to elect the replica with the longest log. This
// is the last resort. No replica is in the ISR or the ELR, because each replica that had all
// committed records may have lost some since (`last_known_elr`, KIP-966).
//
// The replicas that lose the comparison truncate their logs to match the winner's log. So the
// controller waits as long as an acknowledged record may exist only on a replica that has not
// reported (Alagappan et al., FAST 2018, section 3.4; docs/concepts/durability.md):
//
// - Every member of last_known_elr and every active replica must report.
// - If a member's log is torn or damaged, the other replicas must report too, unless the members
//   are a majority and one of their logs is open. Damage affects only a minority, so the longest of
//   the members' logs then has all committed records.
// - If the logs of all members are damaged, nothing shows which of their records were committed.
//   Then another log must reach as far as the damaged logs did, or an operator decides.
//
// A replica in an offline data directory is treated as down. It reports that it has no log, and
// sets the torn flag.
#pragma once

#include <map>
#include <vector>

#include "broker/controller/requests.h"

namespace faultline::controller {

struct LogReports {
  /// The log states that the current incarnations of active brokers have reported.
  std::map<BrokerId, LogState> states;
  std::vector<BrokerId> active;  // The active replicas.
  /// Whether flush.messages is above 1. An open log may then lack any number of committed records.
  bool acknowledges_unsynced = false;
};

bool logs_may_be_compared(const metadata::PartitionRecord& partition, const LogReports& reports);

}  // namespace faultline::controller
