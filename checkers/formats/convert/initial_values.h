// InitialValues: the values that registers and keys hold before the first write, if they do not
// start empty.
//
// Initial values are either one value for all keys or a map from keys to values. A history file can
// declare them in three ways: in the header of our own format, in a comment before the first event,
// or with leading :init operations. Values supplied by the user override those in the file.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

class InitialValues {
 public:
  /// Parses user input such as `0`, `abc`, `"a b"`, `x=0,y=1`, or a map in EDN or JSON. Errors:
  /// invalid_argument.
  static Result<InitialValues> parse(std::string_view text);

  /// Examines a client event. Returns: true if it declares initial values, and false if it is an
  /// ordinary operation. Errors: malformed, with the position.
  Result<bool> read(const Event& event, const EventReader& reader);

  /// Returns the initial value of `key`, or nil if no value was stated.
  Value of(std::string_view key) const;
  /// Returns the values that were stated for individual keys.
  const std::map<std::string, Value, std::less<>>& by_key() const { return by_key_; }
  bool empty() const { return of_all_.is_nil() && by_key_.empty(); }
  /// Returns whether initial values were given only for keys outside `keys`.
  bool misses(std::span<const std::string> keys) const;
  /// Returns text for reports, such as "0" or "x=0, y=1 (detected from the file)".
  std::string text() const;

 private:
  enum class Section : std::uint8_t { head, initial_values, operations };

  void add(const Value& key, const Value& statement);

  Arena arena_;
  Value of_all_;
  std::map<std::string, Value, std::less<>> by_key_;
  bool given_ = false;  // Whether the user supplied the values.
  Section section_ = Section::head;
};

/// Returns whether `event` is an :init. An :init with micro-operations counts as an ordinary
/// transaction.
bool states_initial_values(const Event& event);

/// Returns the initial values stated in the leading EDN comments of `text`, or nil. Examples are ";
/// initial: 0" and "; A multi-register with x=0 and y=0".
Value initial_values_in_comments(std::string_view text, Arena& arena);

}  // namespace faultline::formats
