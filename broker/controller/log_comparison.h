// When the logs of a partition may be compared, so that the longest one leads. This is the last resort: no replica is in the ISR
// or the ELR, because each replica that had all committed records may have lost some since (`last_known_elr`, KIP-966).
//
// The replicas that lose the comparison cut their logs to the winner's. So it waits while a replica that has not reported may be
// the only one with an acknowledged record (Alagappan et al., FAST 2018, section 3.4; docs/broker/fault-model.md):
//
//   - every member of last_known_elr, and every replica that is active, has to report;
//   - if the log of a member is torn or damaged, the other replicas have to report too. They need not if the members are a
//     majority and one of their logs is open: damage strikes a minority, so the longest of these logs has all that was committed;
//   - if the logs of all members are damaged, nothing shows which of their records were committed. Then another log has to
//     reach as far as they did, or an operator decides.
//
// A replica in an offline data directory counts like one that is down. It reports that it has no log, and that as torn.
#pragma once

#include <map>
#include <vector>

#include "broker/controller/requests.h"

namespace faultline::controller {

struct LogReports {
  std::map<BrokerId, LogState> states;  // reported by the current incarnations of active brokers
  std::vector<BrokerId> active;         // the replicas that are active
  bool acknowledges_unsynced = false;   // flush.messages is above 1: an open log may lack any number of committed records
};

bool logs_may_be_compared(const metadata::PartitionRecord& partition, const LogReports& reports);

}  // namespace faultline::controller
