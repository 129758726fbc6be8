// Escapes text for use in a quoted Graphviz label.
#pragma once

#include <string>
#include <string_view>

namespace faultline::reports {

/// Returns `text` on one line, with quotes and backslashes escaped. Source: Graphviz, "The DOT
/// Language".
inline std::string escaped(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '"' || c == '\\') result += '\\';
    result += c == '\n' ? ' ' : c;
  }
  return result;
}

}  // namespace faultline::reports
