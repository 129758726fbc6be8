// Regex: a regular expression of a client, in RE2's syntax, as Kafka takes them. A match takes time linear in the text.
//
// Decision: docs/internals/decisions/0017-re2.md.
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
  /// For the compiled expression and its caches.
  static constexpr std::size_t memory_bytes_max = 256 * 1024;

  enum class Groups : bool { ignored, captured };

  /// Errors: malformed, with the reason; too_large.
  static Result<Regex> compile(std::string_view pattern, Groups groups = Groups::ignored);

  /// Whether the whole of `text` matches.
  bool matches(std::string_view text) const;
  /// If the whole of `text` matches: that text, and then what each captured group has matched. Otherwise nothing.
  std::vector<std::string_view> groups(std::string_view text) const;
  /// Instructions of the compiled expression: a match takes at most so many steps for each byte.
  int program_size() const;

 private:
  explicit Regex(std::shared_ptr<const re2::RE2> compiled) : compiled_(std::move(compiled)) {}

  std::shared_ptr<const re2::RE2> compiled_;  // shared by copies
};

}  // namespace faultline
