// Regex is a regular expression that a client supplies. As in Kafka, the syntax is that of RE2. The
// time for a match is linear in the length of the text.
//
// Design: docs/internals/design/libraries.md#re2.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace re2 {
class RE2;
}

namespace faultline {

class Regex {
 public:
  static constexpr std::size_t pattern_bytes_max = 4096;
  /// The memory limit for the compiled expression and its caches.
  static constexpr std::size_t memory_bytes_max = 256 * 1024;

  enum class Groups : bool { ignored, captured };

  /// Errors: malformed, with the reason; too_large.
  static Result<Regex> compile(std::string_view pattern, Groups groups = Groups::ignored);

  /// Returns whether the whole of `text` matches.
  bool matches(std::string_view text) const;
  /// If all of `text` matches, returns `text` followed by the match of each captured group.
  /// Otherwise returns nothing.
  std::vector<std::string_view> groups(std::string_view text) const;
  /// Returns the number of instructions in the compiled expression. A match takes at most this many
  /// steps per byte.
  int program_size() const;

 private:
  explicit Regex(std::shared_ptr<const re2::RE2> compiled) : compiled_(std::move(compiled)) {}

  std::shared_ptr<const re2::RE2> compiled_;  // Copies of a Regex share this object.
};

}  // namespace faultline
