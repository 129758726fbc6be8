// A count with its noun, for a sentence.
#pragma once

#include <concepts>
#include <string>
#include <string_view>

namespace faultline {

/// Returns "1 record" or "2 records". Requires: the plural of `noun` ends in "s".
std::string counted(std::integral auto count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

}  // namespace faultline
