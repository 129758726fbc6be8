// Times, counts and faults as a sentence has them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// "power_loss" as it is spoken.
std::string spoken(std::string_view word);
/// "5.3 s", to the millisecond.
std::string in_seconds(Duration time);
/// "1 record", "2 records".
std::string counted(std::int64_t count, std::string_view noun);
/// "a, b and c".
std::string listed(const std::vector<std::string>& names);
/// The other end of a link, as a fault names it.
std::string peer_text(const std::string& peer);
/// What happened to the node that `fault` struck: "was cut off from broker-1 for 2 s". Requires: the fault was drawn.
/// `left`: until the end of the workload.
std::string suffered(const FaultSpec& fault, Duration left);

}  // namespace faultline::harness
