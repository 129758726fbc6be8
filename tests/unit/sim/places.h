// Test helpers for the addresses of simulated servers, and for times relative to the start of a
// run.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace faultline {

inline constexpr std::uint16_t port = 9000;

inline Time at(Duration since_start) { return Time{} + since_start; }

}  // namespace faultline
