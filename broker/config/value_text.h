// The values of settings that are more than a word or an integer: lists with commas, and decimal numbers.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/text.h"

namespace faultline {

/// The longest list that a client may set, as in Kafka.
inline constexpr std::size_t list_bytes_max = 32'767;

/// A value that a client has sent, as it is stored. Kafka allows blanks around a value, a plus before a number, and capitals in
/// "true" and "false"; this removes them, so that no reader of a stored value has to expect them.
std::string plain_value(std::string_view text);

/// `list`, followed by the items of `more` that it lacks.
std::string list_with(std::string_view list, std::string_view more);
/// `list` without the items of `unwanted`.
std::string list_without(std::string_view list, std::string_view unwanted);

/// The number that all of `text` spells: "0.5", "1E-2".
std::optional<double> decimal_value(std::string_view text);

}  // namespace faultline
