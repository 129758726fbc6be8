// Helpers for the labels in which a history's own texts are shown.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace faultline::checkers {

/// Returns the start of the UTF-8 character that contains the byte `at`, so that a cut there splits
/// no character. Requires: `at` is at most the size of `text`.
std::size_t letter_start(std::string_view text, std::size_t at);

/// Escapes `text` for a quoted label of Graphviz, which would also decode an entity such as "&lt;".
std::string dot_label(std::string_view text);

}  // namespace faultline::checkers
