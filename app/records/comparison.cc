#include "app/records/comparison.h"

#include <algorithm>
#include "app/records/json.h"
#include "base/text.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

// Outside of an array, fewer ids in one record may be a join, whose other content matters too.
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
        generated_(runs.generated.contains(output) ? runs.generated.at(output)
                                                   : GeneratedColumns()) {}

  Identity choose() && {
    identity_.comparisons[output_] = best();
    return std::move(identity_);
  }

 private:
  using Unit = Comparison::Unit;

  Comparison best() {
    // A dead letter often has the text of its error, which depends on the fault.
    const bool is_dead_letter = has_item(program_.dead_letter, output_);
    if (is_dead_letter && fits({Unit::each_input})) return {Unit::each_input};
    for (const Comparison& of_items : comparisons_of_batches()) {
      if (fits(of_items)) return of_items;
    }

    Comparison whole{.ignored = hidden_columns()};
    if (fits(whole)) return whole;
    if (!program_.id.empty()) return fits({Unit::each_id}) ? Comparison{Unit::each_id} : whole;

    for (const Comparison& looser : {Comparison{.ignored = changing_members()},
                                     {.ignored = whole.ignored, .ignores_times = true},
                                     {Unit::each_input}}) {
      if (fits(looser)) return looser;
    }
    return whole;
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
    return identity_.of_records(records);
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
      return std::ranges::all_of(
          second, [&](const auto& record) { return !record.id.empty() || record.value.empty(); });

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

  /// Returns the record with the most inputs, if each input is in only one record of each run.
  const WrittenRecord* largest_batch() const {
    const WrittenRecord* largest = nullptr;
    std::size_t most = 1;
    for (const std::vector<WrittenRecord>* run : {&first_, &second_}) {
      std::set<std::size_t> seen;
      for (const WrittenRecord& record : *run) {
        const std::vector<std::size_t> inputs = identity_.input_ids().distinct_in(record.value);
        for (const std::size_t input : inputs) {
          if (!seen.insert(input).second) return nullptr;
        }
        if (inputs.size() > std::exchange(most, std::max(most, inputs.size()))) largest = &record;
      }
    }
    return largest;
  }

  /// Returns the JSON pointer of an array that has one item for each of `count` inputs.
  std::optional<std::string> items_in(const JsonValue& json, std::size_t count,
                                      const JsonValue::json_pointer& path) const {
    const auto has_one_input = [this](const JsonValue& item) {
      return identity_.input_ids().distinct_in(plain_text_of(item)).size() == 1;
    };
    if (json.is_array() && json.size() == count &&
        std::all_of(json.begin(), json.end(), has_one_input))
      return path.to_string();
    if (!json.is_object()) return std::nullopt;

    for (const auto& member : json.items()) {
      if (auto found = items_in(member.value(), count, path / member.key())) return found;
    }
    return std::nullopt;
  }

  /// Returns the comparisons to try, the strictest first. There are none without batches.
  std::vector<Comparison> comparisons_of_batches() const {
    const WrittenRecord* batch = largest_batch();
    if (batch == nullptr) return {};

    const std::size_t count = identity_.input_ids().distinct_in(batch->value).size();
    const std::optional<std::string> items =
        items_in(parse_json(batch->value), count, JsonValue::json_pointer());
    if (items && program_.id.empty())
      return {{.unit = Unit::each_item, .items = *items},
              {.unit = Unit::each_item, .ignores_times = true, .items = *items},
              {Unit::each_id}};
    if (items || count >= batch_ids_min) return {{Unit::each_id}};
    return {};
  }

  std::set<std::string> hidden_columns() const {
    std::set<std::string> members;
    for (const auto& [member, values] : columns_of(flattened(second_))) {
      if (program_.id.empty() && generated_.hidden.contains(member)) members.insert(member);
    }
    return members;
  }

  // Returns the members to ignore because their values can differ between runs.
  std::set<std::string> changing_members() const {
    const auto is_time = [this](const std::string& value) {
      return identity_.is_time(value) || value == "null";
    };
    auto first_columns = columns_of(flattened(first_));
    std::set<std::string> members = hidden_columns();
    for (const auto& [member, values] : columns_of(flattened(second_))) {
      // The value of an aggregate must be compared, even if it differs.
      const bool may_ignore = !is_last_value_ || generated_.all.contains(member) ||
                              std::ranges::all_of(values, is_time);
      if (may_ignore && (values != first_columns[member] || is_sequence(values)))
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

    for (const auto& [member, values] : first_columns) {
      if (is_sequence(values) && !generated_.hidden.contains(member) &&
          rest_of(first_, member) == rest_of(second_, member))
        members.erase(member);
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
  const GeneratedColumns generated_;
};

}  // namespace

Identity with_comparisons(Identity identity, const Program& program, const TwoRuns& runs) {
  for (const IoChannel& output : program.outputs())
    identity = ComparisonChooser(std::move(identity), program, runs, output.item).choose();
  return identity;
}

std::string comparison_text(const Comparison& comparison) {
  if (comparison.unit == Comparison::Unit::each_item)
    return "only by the items of " + (comparison.items.empty() ? "each batch" : comparison.items) +
           (comparison.ignores_times ? ", without their times and UUIDs" : "");
  if (comparison.unit == Comparison::Unit::each_id)
    return "only by each id in them, because a record holds several";
  if (comparison.unit == Comparison::Unit::each_input) return "only by the ids of their inputs";
  if (comparison.ignores_times) return "without their times and UUIDs";
  if (comparison.ignored.empty()) return {};
  return "without " + listed({comparison.ignored.begin(), comparison.ignored.end()}) +
         ", which can differ from run to run";
}

}  // namespace faultline::harness
