// Identity: tells which record of a program's output is which, by the keys `id` and `confirms` of its [[program]].
//
//   id = ""            the key and the value; with `confirms` or last-value, the value
//   id = "key"         the key
//   id = "/order/id"   a JSON pointer into the value (RFC 6901)
//   id = "order (\d+)" a pattern in RE2's syntax that is searched in the value: its first group, or all that it matches
//
// A printed line in which `id` finds nothing is no output. A record of a topic is then identified by its whole value.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "harness/programs/passed_environment.h"
#include "harness/systems/kafka/spec/program.h"

namespace re2 {
class RE2;
}

namespace faultline::harness {

class Identity {
 public:
  /// Errors: invalid_argument, with what is wrong with a pattern or a pointer.
  static Result<Identity> of(const Program& program);

  checkers::OutputRecord of_record(std::string topic, std::string_view key, std::string_view value) const;
  std::optional<checkers::OutputRecord> of_line(std::string_view line) const;
  /// The id that a printed line confirms: the first group of the pattern, or else the rest of the line.
  std::optional<std::string> confirmed_by(std::string_view line) const;

 private:
  std::optional<std::string> find_in(std::string_view value) const;

  PassedEnvironment secrets_;  // Reports show records, so these are masked in them too.
  std::string id_;
  bool is_last_value_ = false;
  std::shared_ptr<const re2::RE2> id_pattern_;
  std::shared_ptr<const re2::RE2> confirmation_;
};

/// Bytes in quotes for a sentence: shortened, and with escapes for what is not text.
std::string quoted_bytes(std::string_view bytes, std::size_t bytes_max = 60);

}  // namespace faultline::harness
