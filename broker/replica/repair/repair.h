// Repair: fetches batches that one replica's disk has lost from other replicas, and writes them to the same place. The replica
// goes on leading or following.
//
//   a read meets damage -> Partition -> Repair -> Peers::read, replica by replica -> PartitionLog::repair -> the read goes on
//
// Any replica will do, with or without a role, and gives all that it has. Whether that is what was here is judged by the log. Two
// replicas can be damaged in the same place and ask each other. So a read for a repair never starts another repair, which could
// wait for this one (OnDamage::refuse).
//
// What cannot be repaired in place (a sector that cannot be read, a batch that no other replica has) is repaired while the log is
// closed: restore.cc.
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
  std::vector<BrokerId> others;  // that may have a copy, in the order in which they are asked
  metadata::BrokerEpoch self_epoch = metadata::no_broker_epoch;
  Duration timeout{};  // with each of them
};

/// The first offset whose repair has failed, and that still cannot be read. It reads the disk, because retention, truncation or a
/// later repair may have removed the damage. Like any read that meets damage, it starts another repair, for which a
/// replica may have come back. Without a failed repair it returns at once. Suspends.
std::optional<std::int64_t> first_unrepaired(Partition& partition);

class Repair {
 public:
  Repair(Env& env, const Peers& peers, Partition& partition, RepairConfig config);

  /// Works off what the partition's log has met of damage, and tells the partition. Suspends.
  /// Returns: an offset whose damage calls for closing the log.
  std::optional<std::int64_t> run();

 private:
  Result<> attempt(const LogDamage& damage);
  void report_failure(const LogDamage& damage, const Error& cause);
  std::optional<std::int64_t> calls_for_closing(const LogDamage& damage);
  Result<BrokerId> repair(const LogDamage& damage);
  /// Requires: there are others.
  Result<BrokerId> copy_segments(const LogDamage& damage);
  Result<Slice> copy_from(BrokerId other, std::int64_t begin, const LogDamage& damage, Time deadline);
  Result<protocol::Records> read(BrokerId other, std::int64_t offset, std::size_t bytes, Time deadline);

  // Constant after construction.
  Env& env_;
  const Peers& peers_;
  Partition& partition_;
  const RepairConfig config_;
};

}  // namespace faultline
