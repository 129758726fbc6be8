// Parses and formats the durations, sizes and ratios of a scenario, such as "250ms", "64KiB" and
// "1/200". Units are part of the text, so that nobody has to remember them. Ratios are exact
// fractions, because decisions must not depend on floating point.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/random.h"
#include "base/time.h"

namespace faultline::harness {

/// Parses a duration such as "250ms", "-3s" or "1h30m". The units are d, h, m, s, ms, us and ns, in
/// that order. Returns nothing if the text is invalid or the value overflows.
std::optional<Duration> parse_duration(std::string_view text);
/// Formats a duration in the largest unit that represents it exactly, such as "1500ms" or "2m".
std::string format_duration(Duration duration);

/// Parses a size such as "512", "64KiB", "1MiB" or "2GiB". Returns nothing if the text is invalid
/// or the value overflows.
std::optional<std::int64_t> parse_size(std::string_view text);

/// Parses a ratio such as "1/200", "5%", "0.25%", "0" or "1". Returns nothing if the text is not a
/// ratio from 0 to 1.
std::optional<Ratio> parse_ratio(std::string_view text);
std::string format_ratio(Ratio ratio);

}  // namespace faultline::harness
