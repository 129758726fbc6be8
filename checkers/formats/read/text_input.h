// TextInput: a window that slides over a text of any length.
//
// Parsers see one contiguous piece at a time and never wait. If a form (one event or line) extends
// beyond the window, it is parsed again after the window has grown. That is rare, since a window
// holds thousands of forms. Memory use is one chunk plus the largest form, whose size is limited.
// This code opens no files: the caller supplies a function that reads the bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::formats {

/// Fills the beginning of the span. Returns: the number of bytes read, which is 0 only at the end
/// of the text.
using ChunkSource = std::function<Result<std::size_t>(std::span<char>)>;

/// The maximum size of a form (one event or one line).
inline constexpr std::size_t max_form_bytes = 64u << 20;

/// A position in a file. Lines and columns start at 1, and columns count bytes.
struct TextPosition {
  std::uint64_t line = 1;
  std::uint64_t column = 1;
};

class TextInput {
 public:
  /// `text` is not copied.
  TextInput(std::string_view text, std::string name)
      : name_(std::move(name)), window_(text), complete_(true) {}
  TextInput(ChunkSource source, std::string name)
      : name_(std::move(name)), source_(std::move(source)) {}
  TextInput(const TextInput&) = delete;
  TextInput& operator=(const TextInput&) = delete;

  /// Returns the text that has been read but not yet consumed.
  std::string_view window() const { return window_; }
  /// Returns whether the window reaches the end of the text.
  bool complete() const { return complete_; }

  /// Reads more text into the window, or marks the window complete if there is none. Invalidates
  /// views into the window.
  ///
  /// Errors: any error of the source; malformed if the window has reached `max_form_bytes`.
  Result<> grow();

  /// Removes `count` bytes from the front of the window. Views into the rest stay valid.
  void consume(std::size_t count);

  /// Bytes consumed so far.
  std::uint64_t consumed() const { return consumed_; }
  const std::string& name() const { return name_; }

  /// Returns the position of the byte at `offset` in the window. Calls for ascending positions
  /// look at each byte only once.
  TextPosition position(std::size_t offset) const;
  /// Returns an error with the text "name:line:column: message".
  Error error(TextPosition position, std::string_view message) const;
  Error error(std::size_t offset, std::string_view message) const {
    return error(position(offset), message);
  }

 private:
  void forget_consumed();

  const std::string name_;
  ChunkSource source_;
  /// When the input comes from a source, this buffer holds the consumed bytes followed by the
  /// window.
  std::vector<char> buffer_;
  std::string_view window_;
  bool complete_ = false;
  std::uint64_t consumed_ = 0;
  std::size_t passed_ = 0;  // The number of consumed bytes that still precede the window.
  TextPosition first_;      // The position of the first byte that is not discarded.
  /// The last result of position(), and its distance from `first_`.
  mutable TextPosition counted_;
  mutable std::size_t counted_bytes_ = 0;
};

}  // namespace faultline::formats
