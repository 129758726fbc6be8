// The values of a scenario's file: how each C++ type is read from the document, and how it is
// written back.
//
// Reading never stops at the first problem, so that a user sees all that is wrong in a file at
// once.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "harness/scenario/document.h"
#include "harness/scenario/problems.h"
#include "harness/scenario/range.h"

namespace faultline::harness {

/// The constraints on a single value. The bounds of a duration are in nanoseconds. Bounds apply to
/// both ends of a range, and to each item of an array.
struct Limits {
  std::int64_t min = 0;
  std::int64_t max = std::numeric_limits<std::int64_t>::max();
  bool required = false;
  bool names_rule = false;  // If true, the text is the name of a finding (checkers/rules.h).
  /// If true, the shrinker never resets the value to its default. This is used for names, sizes,
  /// times and checks.
  bool fixed = false;
  /// If true, the text may be written as an array of texts, which are joined with commas.
  bool may_be_list = false;
  bool may_be_forever = false;  // If true, a duration may be the word "forever".
};

/// The duration "forever". Sampling replaces it by the rest of the workload.
inline constexpr Duration forever = Duration::max();

inline constexpr Limits required{.required = true};
inline constexpr Limits at_least_one{.min = 1};
inline constexpr Limits any_sign{.min = std::numeric_limits<std::int64_t>::min()};
inline constexpr Limits fixed{.fixed = true};

/// A value of a system's configuration, as text, whatever its type in the file.
struct ConfigText {
  std::string text;

  bool operator==(const ConfigText&) const = default;
};

/// A table of the file that may have any keys.
template <class T>
using Named = std::map<std::string, T, std::less<>>;

/// The names of an enumeration's values. To use an enumeration in a file, declare `EnumNames<E>
/// names_of(E)` next to it.
template <class Enum>
using EnumNames = std::span<const std::pair<Enum, std::string_view>>;

/// Another word that a file may use for a value. To accept such words, declare
/// `std::span<const Alias<E>> aliases_of(E)` next to the enumeration.
template <class Enum>
struct Alias {
  std::string_view word;
  Enum value;
  std::string_view note{};  // If the word is ambiguous, this tells the user how it was understood.
};

template <class Enum>
const Alias<Enum>* find_alias(std::string_view word) {
  if constexpr (requires { aliases_of(Enum{}); }) {
    for (const Alias<Enum>& alias : aliases_of(Enum{})) {
      if (alias.word == word) return &alias;
    }
  }
  return nullptr;
}

template <class Enum>
std::string_view name_of(Enum value) {
  for (const auto& [candidate, name] : names_of(value)) {
    if (candidate == value) return name;
  }
  return "?";
}

/// Returns the enumerator whose name is `word`, or nothing if there is none.
template <class Enum>
std::optional<Enum> named(std::string_view word) {
  for (const auto& [value, name] : names_of(Enum{})) {
    if (name == word) return value;
  }
  return std::nullopt;
}

/// A value that is being read.
struct Source {
  Problems& problems;
  const Node& node;
  std::string path;  // "fault[2].restart_after"
  Limits limits{};

  void complain(std::string message) const;
  /// Reports the problem "expected `what`, got ...".
  void expected(const std::string& what) const;
  Source item(std::size_t index) const;
  Source below(std::string_view key, const Node& value, const Limits& its_limits = {}) const;
  /// Returns whether the value is an array. Reports a problem if it is not.
  bool is_array() const;
  /// Returns a text as it is, and an integer in digits.
  std::string word() const;
  /// Returns the index of the value in `words`. Reports a problem if the value is not among them.
  std::optional<std::size_t> one_of(const std::vector<std::string_view>& words) const;
  /// Returns the entries of a table of settings. Their names may contain dots, which TOML treats as
  /// nested tables.
  std::vector<std::pair<std::string, Source>> settings() const;
};

void read_value(const Source& source, std::string& value);
void read_value(const Source& source, bool& value);
void read_value(const Source& source, std::int64_t& value);
void read_value(const Source& source, std::uint64_t& value);
void read_value(const Source& source, Duration& value);
void read_value(const Source& source, Ratio& value);
void read_value(const Source& source, ConfigText& value);

Node array_of(std::vector<Node> items);
Node node_of(std::string_view value);
inline Node node_of(const std::string& value) { return node_of(std::string_view(value)); }
Node node_of(bool value);
Node node_of(std::int64_t value);
Node node_of(std::uint64_t value);
Node node_of(Duration value);
Node node_of(Ratio value);
Node node_of(const ConfigText& value);

class Fields;

/// A struct that maps to a TOML table (fields.h). Its overloads are declared before those for
/// containers, because a container may hold such a struct from any namespace.
template <class T>
concept Described = requires(Fields& fields, T& value) { describe(fields, value); };

template <Described T>
void read_value(const Source& source, T& value);
template <Described T>
Node node_of(const T& value);

template <class Enum>
  requires std::is_enum_v<Enum>
void read_value(const Source& source, Enum& value) {
  if (const Alias<Enum>* alias = find_alias<Enum>(source.word())) {
    if (!alias->note.empty()) source.problems.note(source.path, std::string(alias->note));
    value = alias->value;
    return;
  }

  std::vector<std::string_view> words;
  for (const auto& [candidate, name] : names_of(value)) words.push_back(name);
  if (const std::optional<std::size_t> index = source.one_of(words))
    value = names_of(value)[*index].first;
}

template <class Enum>
  requires std::is_enum_v<Enum>
Node node_of(Enum value) {
  return node_of(name_of(value));
}

template <class T>
void read_value(const Source& source, Range<T>& value) {
  if (source.node.kind != Node::Kind::array) {
    read_value(source, value.low);
    value.high = value.low;
    return;
  }
  if (source.node.items.size() != 2)
    return source.complain("expected one value, or two: [lowest, highest]");
  read_value(source.item(0), value.low);
  read_value(source.item(1), value.high);
  if (source.problems.was_read(source.path) && value.low > value.high)
    source.complain("expected [lowest, highest], got the higher one first");
}

template <class T>
Node node_of(const Range<T>& value) {
  if (value.low == value.high) return node_of(value.low);
  return array_of({node_of(value.low), node_of(value.high)});
}

template <class T>
void read_value(const Source& source, std::optional<T>& value) {
  read_value(source, value.emplace());
}

/// An empty optional is written as an empty table, which differs from every value.
template <class T>
Node node_of(const std::optional<T>& value) {
  return value ? node_of(*value) : Node();
}

template <class T>
void read_value(const Source& source, std::vector<T>& values) {
  if (!source.is_array()) return;
  values.clear();
  for (std::size_t i = 0; i < source.node.items.size(); ++i)
    read_value(source.item(i), values.emplace_back());
}

template <class T>
Node node_of(const std::vector<T>& values) {
  Node list = array_of({});
  list.is_list = true;
  for (const T& value : values) list.items.push_back(node_of(value));
  return list;
}

template <class T>
void read_value(const Source& source, Named<T>& values) {
  values.clear();
  for (const auto& [name, setting] : source.settings()) read_value(setting, values[name]);
}

template <class T>
Node node_of(const Named<T>& values) {
  Node table;
  for (const auto& [name, value] : values) table.entries.push_back({name, node_of(value)});
  return table;
}

}  // namespace faultline::harness
