// FormParser: parses one EDN or JSON value (a "form") at a time from a window of text.
//
// The parser never waits and never reads past the window. If a value extends beyond it, the status
// is `incomplete`, and the caller retries with a longer window. The nesting depth is limited, so
// that no input can exhaust the stack.
//
// JSON follows RFC 8259. EDN follows https://github.com/edn-format/edn, plus the extensions of
// Clojure's printer: records (#jepsen.history.Op{...}), regular expressions, metadata and ##NaN.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/formats/value.h"

namespace faultline::formats {

enum class Notation : std::uint8_t { edn, json };

class FormParser {
 public:
  enum class Status : std::uint8_t { done, incomplete, malformed };

  /// `arena` stores unescaped strings and the items of collections.
  FormParser(Notation notation, Arena& arena) : notation_(notation), arena_(arena) {}

  /// Starts parsing `text`. `complete` means that no input follows it. Positions are relative to
  /// byte `origin` of `text`.
  void start(std::string_view text, bool complete, std::size_t origin = 0);

  /// Skips white space, commas, comments and discarded forms. Returns `done` at the next character
  /// or at the end of complete input.
  Status skip();
  /// Parses the value that begins at position(). Call skip() first.
  Status parse(Value& value);

  /// Returns the number of bytes consumed. After `malformed`, that is the position of the mistake.
  std::size_t position() const { return static_cast<std::size_t>(at_ - begin_); }
  bool at_end() const { return at_ == end_; }
  char peek() const { return *at_; }
  void advance() { ++at_; }
  /// Returns the description of the syntax error after a `malformed` status.
  const std::string& message() const { return message_; }

 private:
  bool need(std::size_t count = 1) {
    return static_cast<std::size_t>(end_ - at_) >= count || lack();
  }
  bool lack();
  bool fail(std::string message);
  bool fail_at(const char* position, std::string message);
  bool skip_space();
  bool value(Value& result);
  bool edn_value(Value& result);
  bool json_value(Value& result);
  bool dispatch(Value& result);
  bool collection(Kind kind, char close, Value& result);
  bool json_object(Value& result);
  bool json_separator(char close);
  bool text(Value& result);
  bool escaped_text(const char* opening, Value& result);
  bool check_utf8(const char* begin, const char* end);
  bool escape(std::string& out);
  bool unicode_escape(std::string& out);
  bool hex4(unsigned& code);
  bool character(Value& result);
  bool number(Value& result);
  bool token(std::string_view& result);
  bool keyword(Value& result);
  bool symbol(Value& result);
  bool json_word(Value& result);
  Value finish(Kind kind, std::size_t first);
  std::size_t position(const char* at) const {
    return static_cast<std::size_t>(at - begin_) - origin_;
  }

  const Notation notation_;
  Arena& arena_;
  const char* begin_ = nullptr;
  const char* at_ = nullptr;
  const char* end_ = nullptr;
  std::size_t origin_ = 0;
  bool complete_ = false;
  Status status_ = Status::done;
  std::string message_;
  std::vector<Value> open_;  // The items of the collections that are not closed yet.
  int depth_ = 0;
};

}  // namespace faultline::formats
