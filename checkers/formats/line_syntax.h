// The line syntax of the two formats that are neither EDN nor JSON.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/formats/read/text_input.h"

namespace faultline::formats {

/// A line without its terminator, and the number of bytes to consume to get past the line. The view
/// is valid until the window grows. next_line() returns nothing at the end of the text.
struct Line {
  std::string_view text;
  std::size_t size = 0;
};
Result<std::optional<Line>> next_line(TextInput& input);

/// One line of the `sessions` format: r(key,value,session,txn) or w(key,value,session,txn).
struct SessionOperation {
  bool write = false;
  std::int64_t key = 0;
  std::int64_t value = 0;
  std::int64_t session = 0;
  std::int64_t transaction = 0;
};
/// Parses a line, or returns nothing if it is not an operation. White space is allowed around the
/// operation and its numbers.
std::optional<SessionOperation> parse_session_line(std::string_view line);

/// Returns where the event at the end of a log line begins: at the "5" of "INFO jepsen.util - 5
/// :invoke :read nil".
std::optional<std::size_t> jepsen_event_at(std::string_view line);

/// Returns whether a line that jepsen_event_at() does not take has an operation all the same: its
/// process is missing or of another kind, or its type is misspelt.
bool resembles_jepsen_event(std::string_view line);

/// Returns the size of the comment with which `text` begins, or 0. A comment is in /* */, or is a
/// line that begins with #, // or a semicolon.
std::size_t leading_comment_size(std::string_view text);

}  // namespace faultline::formats
