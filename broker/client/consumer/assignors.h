// The leader of a classic group uses these pure functions to divide partitions among the members.
//
// The assignors use the names of Kafka's own assignors, so that members written with other
// libraries can be in the same group. Only the leader computes an assignment, so two
// implementations with the same name need not give the same result.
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
  PartitionSet owned;            // The partitions that the member still reads.
  std::int32_t generation = -1;  // The generation in which the member was given `owned`.
};

using PartitionCounts = std::map<std::string, std::int32_t>;

/// Gives the subscribers of each topic consecutive ranges, in the order of `members`. The first
/// ranges are longer.
/// Returns: the partitions of each member.
std::vector<PartitionSet> assign_ranges(std::span<const Subscriber> members,
                                        const PartitionCounts& counts);

/// Balances the members while moving as few partitions as it can. A partition that moves is first
/// given to no member: its owner gives it up and joins again, and the next generation assigns it
/// (KIP-429).
std::vector<PartitionSet> assign_cooperatively(std::span<const Subscriber> members,
                                               const PartitionCounts& counts);

}  // namespace faultline::client
