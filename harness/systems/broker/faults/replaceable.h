// Finds the brokers that can lose their disk now without any data loss. They are the target
// "replaceable broker".
//
// Such a broker is not a voter, and each of its logs with a non-zero end offset has a valid copy
// elsewhere. A valid copy is undamaged, is on a running, unfenced broker, and is in sync according
// to both the newest metadata and the leader. Even a log that deletion has emptied (start = end >
// 0) needs a copy. Otherwise the partition would restart at 0, and reuse offsets that clients have
// seen.
//
// If another replica of the partition is damaged, the copy must also have the broker's uncommitted
// records. DamageGuard may have allowed that damage because this broker had those records. The
// damaged replica can still become the only eligible one, and then needs them for its repair.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "harness/systems/broker/faults/damage_ledger.h"
#include "harness/systems/broker/monitors/running_server.h"

namespace faultline::harness {

/// Returns whether `copy` has every record of `original` on its disk, committed or not.
bool has_whole_log(const Partition& copy, const Partition& original);

/// Returns the node ids in order.
std::vector<std::int32_t> replaceable_brokers(const metadata::ClusterImage& image,
                                              std::span<const RunningServer> servers,
                                              const DamageLedger& damage);

}  // namespace faultline::harness
