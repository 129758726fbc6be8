// Turns a name that a client has chosen into text for a terminal, a log, JSON or a shell.
//
// A name is any bytes. Printed as it is, it could begin a line of its own, move the cursor, reverse
// the text around it, or look like another name. Every function here gives different results for
// different names. Call one where the text leaves the program, and only there, because a second
// call escapes the first one's escapes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace faultline {

/// Writes \xHH for each byte of a control character, an invisible character, a bidirectional mark
/// and malformed UTF-8, and for a backslash before an "x".
std::string printable(std::string_view text);
/// Like printable(), but writes a backslash before each quote and each backslash.
std::string printable_in_quotes(std::string_view text);

/// Returns printable(text) for a format that reads a backslash before a quote or a backslash, such
/// as a label of Prometheus or Graphviz.
std::string quotable(std::string_view text);

/// Returns `text` as valid UTF-8. A malformed byte becomes U+FFFD and its two hexadecimal digits.
/// Valid text is unchanged, unless it has such a sequence itself.
std::string well_formed(std::string_view text);

/// Writes \uXXXX for the characters that printable() escapes, except for line feeds. `json` is
/// well-formed JSON text, and keeps its meaning.
std::string printable_json(std::string_view json);

/// Quotes `word` for a command that the user pastes into a shell. printable() leaves the result
/// unchanged.
std::string shell_word(std::string_view word);

/// Cuts a text of more than `bytes_max` bytes, and appends 20 bytes with a hash of the whole text.
std::string truncated_name(std::string_view text, std::size_t bytes_max);

}  // namespace faultline
