// Where simulated servers listen, and moments of a run by their distance from its start.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace faultline {

inline constexpr std::uint16_t port = 9000;

inline Time at(Duration since_start) { return Time{} + since_start; }

}  // namespace faultline
