// How the leader of a classic group divides partitions among the members. Pure functions.
//
// They go by the names of Kafka's own assignors, so that members written with other libraries can be in the same group. Only the
// leader computes an assignment, so two implementations of a name need not give the same result.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/consumer/group_config.h"

namespace faultline::client {

inline constexpr std::string_view range_assignor = "range";
inline constexpr std::string_view cooperative_assignor = "cooperative-sticky";

struct Subscriber {
  std::set<std::string> topics;
  PartitionSet owned;            // it still reads these
  std::int32_t generation = -1;  // in which it was given them
};

using PartitionCounts = std::map<std::string, std::int32_t>;

/// Of each topic, its subscribers get consecutive runs in the order of `members`; the first runs are longer.
/// Returns: the partitions of each member.
std::vector<PartitionSet> assign_ranges(std::span<const Subscriber> members, const PartitionCounts& counts);

/// Balances the members, and leaves them as much as it can. A partition that moves is given to no member: its owner gives it up
/// and joins again, and the next generation hands it out (KIP-429).
std::vector<PartitionSet> assign_cooperatively(std::span<const Subscriber> members, const PartitionCounts& counts);

}  // namespace faultline::client
