// Colours text for a terminal. Colours are disabled for pipes and files, and if NO_COLOR is set
// (https://no-color.org).
#pragma once

#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

namespace faultline::cli {

/// The values are ANSI colour codes. All colours are printed in bold.
enum class Colour : std::uint8_t { red = 31, green = 32, yellow = 33, plain = 39 };

/// Returns `text`, with colour codes if `to`, which is stdout or stderr, should get them.
inline std::string coloured(std::FILE* to, Colour colour, const std::string& text) {
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string_view(value == nullptr ? "" : value);
  };
  // A stream that masks secrets has no fileno().
  const int descriptor = to == stderr ? STDERR_FILENO : STDOUT_FILENO;
  if (::isatty(descriptor) != 1 || !variable("NO_COLOR").empty() || variable("TERM") == "dumb")
    return text;
  return "\033[1;" + std::to_string(static_cast<int>(colour)) + "m" + text + "\033[0m";
}

}  // namespace faultline::cli
