// Identity: tells which record of a program's output is which, by the keys `id` and `confirms` of its [[program]].
//
//   id = ""            the key and the value; with `confirms` or last-value, the value
//   id = "key"         the key
//   id = "input"       the ids of the inputs that it has (input_ids.h)
//   id = "/order/id"   a JSON pointer into the value (RFC 6901). A row is an object, whose members are its columns
//   id = "order (\d+)" a pattern in RE2's syntax that is searched in the value: its first group, or all that it matches
//
// A printed line in which `id` finds nothing is no output. Any other record is then identified by its whole value. The runs
// without faults can refine this for each output (comparison.h).
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include "base/result.h"
#include "harness/programs/application/records/input_ids.h"
#include "harness/programs/passed_environment.h"
#include "harness/programs/program.h"

namespace faultline::harness {

/// A record, a row, a line or a call, as the program has left it.
struct WrittenRecord {
  std::string output;  // This is its item of `writes`. It is empty for a printed line.
  std::string key;
  std::string value;
  Time at{};
};

/// Says how the records of one output are compared.
struct Comparison {
  enum class Unit : std::uint8_t {
    record,
    each_id,     // A record stands for each match of `id`. Without `id` it stands for each occurrence of an input's id.
    each_input,  // It stands for each input whose id it has, once.
  };

  Unit unit = Unit::record;
  std::set<std::string> ignored{};  // These are JSON pointers, and "key".
  bool ignores_times = false;       // Any text that looks like a time or a UUID is left out.
};

class Identity {
 public:
  /// Errors: invalid_argument, with what is wrong with a pattern or a pointer.
  static Result<Identity> of(const Program& program, std::shared_ptr<const InputIds> ids = std::make_shared<InputIds>());

  /// Returns: what the record counts as. That is usually one record.
  std::vector<checkers::OutputRecord> of_record(const WrittenRecord& record) const;
  /// Returns: the id that a printed line confirms. That is the first group of the pattern, or else the rest of the line.
  std::optional<std::string> confirmed_by(std::string_view line) const;

  const InputIds& input_ids() const { return *input_ids_; }
  const PassedEnvironment& secrets() const { return secrets_; }

  std::map<std::string, Comparison> comparisons;  // The key is the output.

 private:
  struct Pattern;

  std::vector<std::string> find_in(std::string_view value, bool takes_all) const;
  std::vector<std::string> ids_of(const WrittenRecord& record, const Comparison& comparison) const;

  PassedEnvironment secrets_;  // Reports show records, so these are masked in them too.
  std::string id_;
  bool is_last_value_ = false;
  bool is_ordered_ = false;
  std::shared_ptr<const InputIds> input_ids_;
  std::shared_ptr<const Pattern> id_pattern_;
  std::shared_ptr<const Pattern> confirmation_;
};

/// Returns: the bytes with a star in the place of each time and each UUID.
std::string without_times(std::string bytes);
/// A member such as `updated_at` may be set only when a record is processed again.
bool is_time_of_update(const std::string& member);

/// Returns: bytes in quotes for a sentence. They are shortened, and have escapes for what is not text.
std::string quoted_bytes(std::string_view bytes, std::size_t bytes_max = 60);

}  // namespace faultline::harness
