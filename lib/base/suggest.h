// Finds the known word that is nearest to a mistyped word, for "Did you mean" messages about
// unknown configuration keys and subcommands.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

namespace faultline {

/// Returns how many letters have to be added, removed or replaced (Levenshtein). The time is
/// proportional to the product of the lengths.
std::size_t edit_distance(std::string_view a, std::string_view b);

/// Returns the candidate with the smallest edit distance to `word`. The distance may be at most 2
/// or a third of the word's length, whichever is greater. Returns "" if no candidate is that close,
/// or if `word` is very long.
std::string_view closest_word(std::string_view word, std::span<const std::string_view> candidates);

}  // namespace faultline
