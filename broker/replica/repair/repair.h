// Repair: when a replica's disk has lost batches, fetches them from other replicas and writes them
// to their old position. The replica keeps leading or following meanwhile.
//
//   a read meets damage -> Partition -> Repair -> Peers::read, replica by replica ->
//   PartitionLog::repair -> the read goes on
//
// Any replica can be the source, with or without a role, and serves all that it has. The log checks
// that the fetched batches are the lost ones. Two replicas can be damaged at the same offset and
// ask each other. So a read for a repair never starts a second repair, which could wait for the
// first (OnDamage::refuse).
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
  /// brokers that may have a copy, in the order in which they are asked
  std::vector<BrokerId> others;
  metadata::BrokerEpoch self_epoch = metadata::no_broker_epoch;
  Duration timeout{};  // The timeout for each broker that is asked.
};

/// Returns the first offset whose repair has failed and that still cannot be read. Reads the disk,
/// because retention, truncation or a later repair may have removed the damage. Like any read that
/// finds damage, this starts another repair, since a replica may have come back. Returns at once if
/// no repair has failed. Suspends.
std::optional<std::int64_t> first_unrepaired(Partition& partition);

class Repair {
 public:
  Repair(Env& env, const Peers& peers, Partition& partition, RepairConfig config);

  /// Repairs the damage that the partition's log has found, and tells the partition. Suspends.
  /// Returns: an offset whose damage requires closing the log.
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

  // Constant after construction.
  Env& env_;
  const Peers& peers_;
  Partition& partition_;
  const RepairConfig config_;
};

}  // namespace faultline
