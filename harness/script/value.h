// A Value is a request, a response or a pattern, in the notation of conformance scripts
// (docs/internals/formats/script.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::harness::script {

using Variables = std::map<std::string, std::string, std::less<>>;

struct Value {
  enum class Kind : std::uint8_t {
    text,  // Numbers and error names are also stored as text.
    null,
    list,
    record,
    // The following kinds occur only in patterns.
    any_of,
    negation,
    capture,  // For this kind, `text` is the name of a variable.
  };

  Kind kind = Kind::record;
  std::string text{};
  std::vector<Value> items{};
  std::string name{};  // The field name, if this value is an item of a record.

  static Value of(std::string text) { return {Kind::text, std::move(text)}; }
  static Value list_of(const std::vector<std::string>& texts);

  /// Looks up a field of a record. Returns: nullptr if there is no such field.
  const Value* find(std::string_view field) const;
  std::string text_of(std::string_view field, std::string_view otherwise = {}) const;
  std::int64_t number_of(std::string_view field, std::int64_t otherwise) const;
  /// Returns the items of a list. Any other value is treated as a list with one item.
  std::vector<Value> as_list() const;
  void add(std::string field, Value value);
};

/// Parses a record that is written without braces. Values without a name get the empty name.
/// Errors: malformed.
Result<Value> parse_fields(std::string_view text);

/// Returns whether `value` matches `pattern`. If so, `variables` receives the captured values.
bool matches(const Value& pattern, const Value& value, Variables& variables);

std::string to_string(const Value& value);

}  // namespace faultline::harness::script
