// History writers pass their output to a function that the caller supplies. The function may write
// to a file, a socket or a string.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

namespace faultline::formats {

/// Receives consecutive pieces of the output.
using TextSink = std::function<void(std::string_view)>;

/// Writers pass their text to the sink whenever it reaches this size.
inline constexpr std::size_t piece_bytes = 64u << 10;

}  // namespace faultline::formats
