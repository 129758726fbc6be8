// Formats times, counts and faults for use in a sentence.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/names/counted.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Turns an identifier such as "power_loss" into plain words.
std::string spoken(std::string_view word);
/// Formats a time such as "5.3 s", to the millisecond.
std::string in_seconds(Duration time);
using faultline::counted;
/// Formats a list, as in "a, b and c".
std::string listed(const std::vector<std::string>& names);
/// Formats the other end of a link, as named by a fault.
std::string peer_text(const std::string& peer);
/// Describes what happened to the node that `fault` hit: "was cut off from broker-1 for 2 s".
/// `left` is the time until the end of `period`, at which all faults end.
/// Requires: the fault was sampled.
std::string suffered(const FaultSpec& fault, Duration left,
                     std::string_view period = "the workload");

/// Returns a text such as "[broker-0] and [broker-1, broker-2]", or "all nodes" if there are no
/// groups.
std::string groups_text(const NodeGroups& groups);

}  // namespace faultline::harness
