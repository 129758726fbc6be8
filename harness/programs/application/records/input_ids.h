// InputIds: finds out which inputs some bytes were made from, by searching for a text that only one input has. Pure.
//
// JSON, SQL, Avro and Protobuf all keep the bytes of a string, so the search needs no schema. It ignores the case of letters.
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
  /// The harness has made this id. It has a fixed width, so it counts whatever follows it.
  void add_generated(std::size_t input, std::string_view id);
  /// Takes the words of each content that look like ids, and that no other content has. The first one is the input `first`.
  void add_unique_words(std::size_t first, std::span<const std::string> contents);

  /// Returns: the number of an input for each occurrence of an id.
  std::vector<std::size_t> all_in(std::string_view bytes) const;
  /// Returns: the same numbers, each once and in ascending order.
  std::vector<std::size_t> distinct_in(std::string_view bytes) const;

  bool has_id(std::size_t input) const { return names_.contains(input); }
  /// Returns: the first id of an input. Requires: it has one.
  const std::string& id_of(std::size_t input) const { return names_.at(input); }

  std::map<std::size_t, std::string> keys;  // Each input has its key here, or else its partition.

 private:
  struct Id {
    std::size_t input;
    bool has_fixed_width;
  };

  void add(std::string_view text, Id id);

  std::map<std::string, Id, std::less<>> ids_;  // The keys are in lower case.
  std::map<std::size_t, std::string> names_;
  std::set<std::size_t, std::greater<>> lengths_;
  std::bitset<1 << 16> beginnings_;  // This has the first two bytes of each id, which rules out most positions.
};

}  // namespace faultline::harness
