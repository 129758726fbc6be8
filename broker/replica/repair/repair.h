// Repair fetches the batches that a replica's disk has lost from other replicas, and writes them
// back in place. The replica keeps leading or following meanwhile.
//
// When a read finds damage, Partition starts a Repair. It calls Peers::read on one replica after
// another and passes the batches to PartitionLog::repair. The original read then continues.
//
// Any replica can serve as the source for any part of its log, even if it is neither leader nor
// follower. The log verifies that the fetched batches match the lost ones. Two replicas may be
// damaged at the same offset and ask each other. To avoid a deadlock, a read on behalf of a repair
// never starts another repair (OnDamage::refuse).
//
// Some damage cannot be repaired in place, such as an unreadable sector or a batch that no other
// replica has. restore.cc repairs such damage while the log is closed.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/metadata/records.h"
#include "broker/replica/partition.h"
#include "broker/replica/peers.h"
#include "runtime/env.h"

namespace faultline {

struct RepairConfig {
  /// The brokers that may have a copy, in the order to try them.
  std::vector<BrokerId> others;
  metadata::BrokerEpoch self_epoch = metadata::no_broker_epoch;
  Duration timeout{};  // The timeout for each broker that is asked.
};

/// Returns the first offset that is still unreadable after a failed repair. Returns at once if no
/// repair has failed. Otherwise it rereads the disk, because retention, truncation or a later
/// repair may have removed the damage. If the damage remains, the read starts another repair, since
/// a replica may have come back. The failures of earlier processes count too. Suspends.
std::optional<std::int64_t> first_unrepaired(Partition& partition);

class Repair {
 public:
  Repair(Env& env, const Peers& peers, Partition& partition, RepairConfig config);

  /// Repairs the damage found in the partition's log, and reports the result to the partition.
  /// Suspends.
  /// Returns: the damage's offset if the repair failed and the log must be closed, or else nothing.
  std::optional<std::int64_t> run();

 private:
  Result<> attempt(const LogDamage& damage);
  void report_failure(const LogDamage& damage, const Error& cause);
  std::optional<std::int64_t> calls_for_closing(const LogDamage& damage);
  Result<BrokerId> repair(const LogDamage& damage);
  /// Requires: `config_.others` is not empty.
  Result<BrokerId> copy_segments(const LogDamage& damage);
  Result<Slice> copy_from(BrokerId other, std::int64_t begin, const LogDamage& damage,
                          Time deadline);
  Result<protocol::Records> read(BrokerId other, std::int64_t offset, std::size_t bytes,
                                 Time deadline);

  // These members never change.
  Env& env_;
  const Peers& peers_;
  Partition& partition_;
  const RepairConfig config_;
};

}  // namespace faultline
