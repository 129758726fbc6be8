// `Identity` assigns ids to a program's output records. It is configured by the keys `id`,
// `ignore` and `confirms` in the scenario's [[program]] table.
//
//   id = ""            the key and the value; with `confirms` or last-value, the value
//   id = "key"         the key
//   id = "input"       the ids of the inputs that it has (input_ids.h)
//   id = "/order/id"   a JSON pointer into the value (RFC 6901). A row is an object, whose members
//                      are its columns
//   id = "order (\d+)" a pattern in RE2's syntax that is searched in the value: its first group, or
//   all that it matches
//
// If `id` finds nothing in a printed line, the line does not count as output. If it finds nothing
// in any other record, the whole value identifies that record. The fault-free runs can refine this
// for each output (comparison.h).
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include "app/records/input_ids.h"
#include "app/records/text.h"
#include "base/result.h"
#include "harness/programs/program.h"

namespace faultline::harness {

/// One unit of a program's output: a Kafka record, a database row, a printed line or an HTTP call.
struct WrittenRecord {
  std::string output;  // The destination, as listed in `writes`. Empty for a printed line.
  std::string key;
  std::string value;
  Time at{};
  /// The record is a row of a query. Rows have no order, and the program can change or delete them.
  bool is_row = false;
  bool has_headers = false;  // Headers are not compared.
};

/// Specifies how the records of one output are compared.
struct Comparison {
  enum class Unit : std::uint8_t {
    record,
    each_item,  // A record is a batch, and each item of its JSON array `items` counts.
    /// A record counts once for each match of `id`. Without `id`, it counts once for each
    /// occurrence of an input's id.
    each_id,
    each_input,  // A record counts once for each input whose id it contains.
  };

  Unit unit = Unit::record;
  std::set<std::string> ignored{};  // Each entry is a JSON pointer or "key".
  bool ignores_times = false;       // Any text that looks like a time or a UUID is left out.
  std::string items{};              // A JSON pointer.
};

class Identity {
 public:
  /// `date` is what the program's wall clock shows at its start, if that is simulated.
  /// Errors: invalid_argument, with a message that explains the invalid pattern or pointer.
  static Result<Identity> of(const Program& program,
                             std::shared_ptr<const InputIds> ids = std::make_shared<InputIds>(),
                             std::optional<WallTime> date = {});

  /// Returns the output records that a written record represents. There is usually exactly one.
  std::vector<checkers::OutputRecord> of_record(const WrittenRecord& record) const;
  /// Like of_record() for a whole output. Under last-value, rows with the same first column get
  /// different keys, because none of them is the last. Adds the time of each result to `times`.
  std::vector<checkers::OutputRecord> of_records(std::span<const WrittenRecord> records,
                                                 std::vector<Time>* times = nullptr) const;
  /// Returns the id that a printed line confirms. The id is the pattern's first group, or otherwise
  /// the rest of the line.
  std::optional<std::string> confirmed_by(std::string_view line) const;

  /// Returns whether the whole text is a time or a UUID.
  bool is_time(std::string_view text) const { return without_times(text, date_) == "*"; }
  bool is_last_value() const { return is_last_value_; }
  const InputIds& input_ids() const { return *input_ids_; }

  std::map<std::string, Comparison> comparisons;  // The key is the output.

 private:
  struct Pattern;

  std::vector<std::string> find_in(std::string_view value, bool takes_all) const;
  std::string compared_part_of(const std::string& value, const Comparison& comparison) const;
  std::vector<std::string> ids_of(const WrittenRecord& record, const Comparison& comparison) const;

  std::string id_;
  std::set<std::string> ignored_;          // The members that the user has named.
  std::set<std::string> keyless_outputs_;  // All but the topics.
  std::optional<WallTime> date_;
  bool is_last_value_ = false;
  bool is_ordered_ = false;
  std::shared_ptr<const InputIds> input_ids_;
  std::shared_ptr<const Pattern> id_pattern_;
  std::shared_ptr<const Pattern> confirmation_;
};

/// Returns the JSON pointer for an item of `ignore`, which may be a plain name.
std::string pointer_to(const std::string& member);

}  // namespace faultline::harness
