// Attribution finds the input of a write that contains no id, such as the DELETE of a row that an
// earlier input has created, or an addition to a total. Pure.
//
// A word is *telling* if some inputs contain it and others do not. The candidates of a write are
// the inputs that contain all its telling words. If the baseline has as many such writes as
// candidates, they belong together in their order. All other writes stay without an input.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/trace/statement.h"

namespace faultline::harness {

class Attribution {
 public:
  explicit Attribution(const AppTrace& baseline);

  /// Also attributes the writes that find a row again by a value which only one input's own
  /// write has, such as a generated key. Requires: the traces outlive this object.
  void add_follow_ups(const WireTrace& baseline, const WireTrace& run);

  /// Returns whether `call` is the write that the baseline makes for `input`.
  bool is_for(const ServerCall& call, std::optional<std::size_t> input) const;
  /// Returns the inputs that contain each telling word of the record. The rarest word comes first.
  std::vector<std::set<std::size_t>> inputs_like(const checkers::OutputRecord& record) const;

 private:
  using Words = std::set<std::string>;
  using Fingerprint = std::pair<std::string, Words>;  // The statement and the telling words.

  Words telling_words_in(std::string_view text) const;
  Fingerprint fingerprint_of(const ServerCall& call) const;

  std::map<std::string, std::set<std::size_t>> inputs_with_;  // The key is a telling word.
  std::map<std::string, Words> constant_words_;  // The words in all writes of each statement.
  std::map<Fingerprint, std::optional<std::size_t>> inputs_of_writes_;  // Empty if ambiguous.
  /// Each history asks about each call again.
  mutable std::map<const ServerCall*, std::optional<std::size_t>> inputs_of_calls_;
};

}  // namespace faultline::harness
