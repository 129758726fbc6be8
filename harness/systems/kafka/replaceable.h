// Which brokers can lose their disk now, and nothing is lost with it: the target "replaceable broker".
//
// Such a broker votes on nothing, and each partition of which it has a position has another copy that counts: on a broker that
// runs and is let in, undamaged, in sync by the newest metadata and by what the leader believes of them. A log that deletion has
// emptied (start = end > 0) has a position: without it the partition would begin again at 0, and give offsets away that clients
// have seen.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "harness/systems/kafka/monitors/commit_monitor.h"

namespace faultline::harness {

/// Node ids, in order.
std::vector<std::int32_t> replaceable_brokers(const metadata::ClusterImage& image, std::span<const RunningServer> servers,
                                              const DamageLedger& damage);

}  // namespace faultline::harness
