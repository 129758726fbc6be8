// A run has a figure for each system call that the supervisor has refused. Its id is this prefix and the name of the call.
#pragma once

#include <string_view>

namespace faultline::harness {

inline constexpr std::string_view refused_call_prefix = "refused_call_";

}  // namespace faultline::harness
