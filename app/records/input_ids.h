// `InputIds` traces output bytes back to the inputs that produced them. It searches for ids, which
// are strings that occur in only one input. The class is pure.
//
// JSON, SQL, Avro and Protobuf all keep the bytes of a string, so the search needs no schema. It
// ignores the case of letters.
#pragma once

#include <bitset>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace faultline::harness {

class InputIds {
 public:
  /// Adds an id that the harness generated. The id has a fixed width, so it matches regardless of
  /// what follows it.
  void add_generated(std::size_t input, std::string_view id);
  /// Adds as ids the id-like words that occur in exactly one element of `contents`. `contents[i]`
  /// is the text of input number `first + i`.
  void add_unique_words(std::size_t first, std::span<const std::string> contents);

  /// Returns the input number for each occurrence of an id in `bytes`.
  std::vector<std::size_t> all_in(std::string_view bytes) const;
  /// Like all_in(), but returns each number once, in ascending order.
  std::vector<std::size_t> distinct_in(std::string_view bytes) const;

  bool has_id(std::size_t input) const { return names_.contains(input); }
  /// Returns the first id of an input. Requires: the input has an id.
  const std::string& id_of(std::size_t input) const { return names_.at(input); }

  /// The key of each input, or its partition if it has no key.
  std::map<std::size_t, std::string> keys;
  std::set<std::size_t> keyless;

 private:
  struct Id {
    std::size_t input;
    bool has_fixed_width;
  };

  void add(std::string_view text, Id id);

  std::map<std::string, Id, std::less<>> ids_;  // The keys are in lower case.
  std::map<std::size_t, std::string> names_;
  std::set<std::size_t, std::greater<>> lengths_;
  /// Marks the first two bytes of each id, so that a search can skip most positions.
  std::bitset<1 << 16> beginnings_;
};

}  // namespace faultline::harness
