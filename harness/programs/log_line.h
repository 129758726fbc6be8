// A line of a JSON log often has its message last, where it would be cut off. Pure.
#pragma once

#include <string>
#include <string_view>

namespace faultline::harness {

/// Returns a long line of JSON with a copy of its message and its error in front. Any other line
/// stays as it is.
std::string with_message_first(std::string_view line);

}  // namespace faultline::harness
