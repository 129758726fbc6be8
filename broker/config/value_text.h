// Helpers for setting values that are comma-separated lists or decimal numbers.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/text.h"

namespace faultline {

/// The longest list that a client may set, as in Kafka.
inline constexpr std::size_t list_bytes_max = 32'767;

/// Normalises a client's value for storage: trims blanks, drops a plus sign before a number, and
/// converts "true" and "false" to lower case. Kafka accepts these variants, but readers of stored
/// values need not handle them.
std::string plain_value(std::string_view text);

/// Returns `list`, followed by the items of `more` that are not in `list`.
std::string list_with(std::string_view list, std::string_view more);
/// Returns `list` without the items of `unwanted`.
std::string list_without(std::string_view list, std::string_view unwanted);

/// Parses all of `text` as a number, such as "0.5" or "1E-2".
std::optional<double> decimal_value(std::string_view text);

}  // namespace faultline
