// A run has a counter for each system call that the supervisor has refused. The counter's id is
// this prefix followed by the name of the call.
#pragma once

#include <string_view>

namespace faultline::harness {

inline constexpr std::string_view refused_call_prefix = "refused_call_";

}  // namespace faultline::harness
