// Prints a line of text that may hold a name which a client has chosen. The whole line is escaped,
// so no argument can be forgotten. Table does the same for its cells, and json_with_names() for
// JSON.
#pragma once

#include <fmt/core.h>

#include <cstdio>
#include <utility>

#include "base/names/printable.h"

namespace faultline::cli {

/// Appends the line feed itself. A line feed in `format` is escaped like any other.
template <class... Arguments>
void print_line(std::FILE* to, fmt::format_string<Arguments...> format, Arguments&&... arguments) {
  fmt::print(to, "{}\n", printable(fmt::format(format, std::forward<Arguments>(arguments)...)));
}

}  // namespace faultline::cli
