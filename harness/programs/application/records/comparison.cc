#include "harness/programs/application/records/comparison.h"

#include <re2/re2.h>
#include <algorithm>
#include "base/text.h"
#include "harness/faults/words.h"
#include "harness/programs/application/records/channel.h"
#include "harness/programs/application/records/json.h"

namespace faultline::harness {
namespace {

// A record with this many input ids counts as a batch. A record with fewer may be a join, so its
// other content is compared too.
constexpr std::size_t batch_ids_min = 3;

/// Maps the JSON pointer of each scalar member to its value. The record's key is stored under
/// "key".
using FlatRecord = std::map<std::string, std::string>;
using FlatRecords = std::vector<FlatRecord>;

FlatRecords flattened(std::span<const WrittenRecord> records) {
  FlatRecords flat;
  for (const WrittenRecord& record : records) {
    FlatRecord& members = flat.emplace_back(FlatRecord{{"key", record.key}});
    const JsonValue json = parse_json(record.value);
    const JsonValue leaves = json.is_structured() ? json.flatten() : JsonValue::object();
    for (const auto& leaf : leaves.items()) members[leaf.key()] = plain_text_of(leaf.value());
  }
  return flat;
}

std::map<std::string, std::multiset<std::string>> columns_of(const FlatRecords& records) {
  std::map<std::string, std::multiset<std::string>> columns;
  for (const FlatRecord& record : records) {
    for (const auto& [member, value] : record) columns[member].insert(value);
  }
  return columns;
}

/// Returns whether the values are two or more consecutive integers without repeats.
bool is_sequence(const std::multiset<std::string>& values) {
  std::set<std::uint64_t> numbers;
  for (const std::string& value : values) {
    if (const auto number = integer_value<std::uint64_t>(value)) numbers.insert(*number);
  }
  return numbers.size() > 1 && numbers.size() == values.size() &&
         *numbers.rbegin() - *numbers.begin() < numbers.size();
}

bool is_time_or_uuid(const std::string& value) {
  return without_times(value) == "*" || value == "null";
}

class ComparisonChooser {
 public:
  ComparisonChooser(Identity identity, const Program& program, const TwoRuns& runs,
                    const std::string& output)
      : identity_(std::move(identity)),
        program_(program),
        output_(output == standard_output ? "" : output),
        is_last_value_(program.guarantee == checkers::Guarantee::last_value),
        first_(records_in(runs.first)),
        second_(records_in(runs.second)),
        distinct_inputs_(runs.distinct_inputs),
        may_have_sequences_(runs.has_servers) {}

  Identity choose() && {
    identity_.comparisons[output_] = best();
    return std::move(identity_);
  }

 private:
  using Unit = Comparison::Unit;

  Comparison best() {
    // A dead letter often has the text of its error, which depends on the fault.
    const bool is_dead_letter = std::ranges::count(program_.dead_letter, output_) > 0;
    if (is_dead_letter && fits({Unit::each_input})) return {Unit::each_input};
    if (has_batches() && fits({Unit::each_id})) return {Unit::each_id};

    if (program_.id.empty()) {
      Comparison without_sequences{.ignored = sequences()};
      without_sequences.ignored.merge(unset_times());
      if (!without_sequences.ignored.empty() && fits(without_sequences)) return without_sequences;
    }
    if (fits({})) return {};

    if (!program_.id.empty())
      return fits({Unit::each_id}) ? Comparison{Unit::each_id} : Comparison();
    Comparison without_changes{.ignored = changing_members()};
    without_changes.ignored.merge(unset_times());
    if (fits(without_changes)) return without_changes;
    if (fits({.ignores_times = true})) return {.ignores_times = true};
    return fits({Unit::each_input}) ? Comparison{Unit::each_input} : Comparison();
  }

  std::vector<WrittenRecord> records_in(std::span<const WrittenRecord> all) const {
    std::vector<WrittenRecord> records;
    std::ranges::copy_if(all, std::back_inserter(records),
                         [&](const WrittenRecord& one) { return one.output == output_; });
    return records;
  }

  std::vector<checkers::OutputRecord> identified(std::span<const WrittenRecord> records,
                                                 const Comparison& comparison) {
    identity_.comparisons[output_] = comparison;
    std::vector<checkers::OutputRecord> all;
    for (const WrittenRecord& record : records)
      std::ranges::move(identity_.of_record(record), std::back_inserter(all));
    return all;
  }

  static std::size_t distinct_ids(const std::vector<checkers::OutputRecord>& records) {
    std::set<std::string_view> ids;
    for (const checkers::OutputRecord& record : records) ids.insert(record.id);
    return ids.size();
  }

  // Returns whether both runs agree under `comparison`, and it still distinguishes their records.
  bool fits(const Comparison& comparison) {
    if (is_last_value_ && comparison.unit != Unit::record) return false;
    const std::vector<checkers::OutputRecord> first = identified(first_, comparison);
    const std::vector<checkers::OutputRecord> second = identified(second_, comparison);

    const checkers::Guarantee strictest =
        is_last_value_ ? program_.guarantee : checkers::Guarantee::exactly_once;
    if (first.empty() || compare_output({strictest, false, first, first}, second).breaks(strictest))
      return false;
    if (is_last_value_)
      return std::ranges::all_of(second, [&](const auto& record) { return !record.id.empty(); });

    // Each input may have several records, and two inputs may be equal.
    const auto has_input = [](const checkers::OutputRecord& record) {
      return !record.inputs.empty();
    };
    if (comparison.unit == Unit::each_id && std::ranges::all_of(second, has_input)) return true;

    // A duplicate of one record must not be mistaken for another record from the same input.
    if (comparison.unit == Unit::each_input) return distinct_ids(second) == second.size();

    const std::size_t whole = distinct_ids(identified(second_, {}));
    return distinct_ids(second) >=
           (distinct_inputs_ > 0 ? std::min(whole, distinct_inputs_) : whole);
  }

  bool has_batches() const {
    return std::ranges::any_of(second_, [this](const WrittenRecord& record) {
      return identity_.input_ids().distinct_in(record.value).size() >= batch_ids_min;
    });
  }

  /// Returns the members that seem to come from a database sequence. A sequence skips numbers after
  /// a rollback, so its values can change under faults even if both fault-free runs agree.
  std::set<std::string> sequences() const {
    static const RE2 name_of_key("(?i).*(id|key|seq|sequence|position|no|number)");
    std::set<std::string> members;
    if (is_last_value_ || !may_have_sequences_) return members;

    for (const auto& [member, values] : columns_of(flattened(second_))) {
      const bool is_from_input = !identity_.input_ids().all_in(*values.begin()).empty();
      if (RE2::FullMatch(member, name_of_key) && is_sequence(values) && !is_from_input)
        members.insert(member);
    }
    return members;
  }

  // Returns the members that hold an update time and are null in every record.
  std::set<std::string> unset_times() const {
    std::set<std::string> members;
    for (const auto& [member, values] : columns_of(flattened(second_))) {
      if (is_time_of_update(member) && values.count("null") == values.size())
        members.insert(member);
    }
    return members;
  }

  // Returns the members to ignore because their values can differ between runs.
  std::set<std::string> changing_members() const {
    auto first_columns = columns_of(flattened(first_));
    std::set<std::string> members;
    for (const auto& [member, values] : columns_of(flattened(second_))) {
      // The test must compare the value of an aggregate, so only its times and UUIDs may be
      // ignored.
      const bool is_serial = member == "/id" && may_have_sequences_;
      const bool may_ignore =
          !is_last_value_ || is_serial || std::ranges::all_of(values, is_time_or_uuid);
      if (!may_ignore) continue;
      const bool is_serial_of_aggregate = is_last_value_ && is_serial;
      if (values != first_columns[member] || is_sequence(values) || is_serial_of_aggregate)
        members.insert(member);
    }

    // The input's own numbers may also be consecutive. They are still compared if they appear in
    // the same records in both runs.
    const auto rest_of = [&](std::span<const WrittenRecord> records, const std::string& kept) {
      FlatRecords flat = flattened(records);
      for (FlatRecord& record : flat)
        std::erase_if(record, [&](const auto& entry) {
          return entry.first != kept && members.contains(entry.first);
        });
      std::ranges::sort(flat);
      return flat;
    };

    const std::set<std::string> generated = sequences();
    for (const auto& [member, values] : first_columns) {
      if (!is_sequence(values) || rest_of(first_, member) != rest_of(second_, member)) continue;
      const FlatRecords rest = rest_of(second_, "");
      const bool is_needed = std::ranges::adjacent_find(rest) != rest.end();
      // Records must not be distinguished only by a sequence, because a duplicate could then take
      // the number of a lost record.
      if (!generated.contains(member) || (is_needed && member != "/id")) members.erase(member);
    }
    return members;
  }

  Identity identity_;
  const Program& program_;
  const std::string output_;
  const bool is_last_value_;
  const std::vector<WrittenRecord> first_;
  const std::vector<WrittenRecord> second_;
  const std::size_t distinct_inputs_;
  const bool may_have_sequences_;
};

}  // namespace

Identity with_comparisons(Identity identity, const Program& program, const TwoRuns& runs) {
  for (const std::string& output : outputs_of(program))
    identity = ComparisonChooser(std::move(identity), program, runs, output).choose();
  return identity;
}

std::string comparison_text(const Comparison& comparison) {
  if (comparison.unit == Comparison::Unit::each_id)
    return "only by each id in them, because a record holds several";
  if (comparison.unit == Comparison::Unit::each_input) return "only by the ids of their inputs";
  if (comparison.ignores_times) return "without their times and UUIDs";
  if (comparison.ignored.empty()) return {};
  return "without " + listed({comparison.ignored.begin(), comparison.ignored.end()}) +
         ", which can differ from run to run";
}

}  // namespace faultline::harness
