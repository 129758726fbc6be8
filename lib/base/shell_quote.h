// Quotes a word for the shell, for use in the commands that the program prints.
#pragma once

#include <string>

namespace faultline {

inline std::string shell_quote(const std::string& text) {
  if (!text.empty() && text.find_first_of(" \t\n\"'$`\\*?[]{}()<>|&;#~!") == std::string::npos)
    return text;
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

}  // namespace faultline
