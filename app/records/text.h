// Shows a program's bytes in sentences, and masks the parts that differ from run to run. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"

namespace faultline::harness {

/// Returns: the bytes in quotes, for use in a sentence. Long input is shortened, and non-text bytes
/// are escaped.
std::string quoted_bytes(std::string_view bytes, std::size_t bytes_max = 60);

/// Returns the bytes as one line of printable text, truncated after `bytes_max`.
std::string one_line(std::string_view bytes, std::size_t bytes_max);

/// Returns: the bytes with each time and each UUID replaced by a star. A number counts as a Unix
/// time, in any unit from seconds to nanoseconds, if it is within two years of `date`. Without a
/// date, it may be from the years 2020 to 2100.
std::string without_times(std::string_view bytes, std::optional<WallTime> date);

}  // namespace faultline::harness
