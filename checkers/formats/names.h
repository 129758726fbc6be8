// NameTable: maps non-numeric values to numbers, and back.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/flat_index.h"
#include "checkers/formats/value.h"
#include "checkers/sentence.h"

namespace faultline::formats {

struct TextHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const {
    return std::hash<std::string_view>{}(text);
  }
};

/// Returns a name as people write it, such as 17, abc or [1 2]. Both the string "abc" and the
/// keyword :abc become abc.
inline std::string plain_text(const Value& value) {
  return value.is_name() ? std::string(value.text()) : to_canonical_edn(value);
}

/// Assigns numbers to texts in order of first appearance.
class NameTable {
 public:
  std::uint32_t number(std::string_view name) {
    const std::size_t hash = TextHash()(name);
    const std::uint32_t known = index_.find(
        hash, [&](std::uint32_t row) { return hashes_[row] == hash && names_[row] == name; });
    if (known != checkers::no_row) return known;
    const auto number = static_cast<std::uint32_t>(names_.size());
    index_.insert(hash, number, [&](std::uint32_t row) { return hashes_[row]; });
    hashes_.push_back(hash);
    names_.emplace_back(name);
    return number;
  }
  const std::vector<std::string>& names() const { return names_; }

 private:
  checkers::FlatIndex index_;
  std::vector<std::size_t> hashes_;  // The hash of each name.
  std::vector<std::string> names_;
};

/// Maps values to 64-bit numbers. An integer maps to itself. Any other value gets a very large
/// negative number that no test uses.
class ValueNumbers {
 public:
  std::int64_t number(const Value& value) {
    if (value.is_integer() && value.integer() >= first_free) return value.integer();
    return checkers::first_text_value + std::int64_t{texts_.number(to_canonical_edn(value))};
  }
  /// Returns the strings that the numbers starting at checkers::first_text_value represent.
  const std::vector<std::string>& texts() const { return texts_.names(); }

 private:
  static constexpr std::int64_t first_free =
      checkers::first_text_value + std::numeric_limits<std::uint32_t>::max();

  NameTable texts_;
};

}  // namespace faultline::formats
