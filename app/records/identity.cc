#include "app/records/identity.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <algorithm>
#include "app/records/json.h"

namespace faultline::harness {
namespace {

// A report shows 200 bytes. The extra byte tells it that the value was truncated.
constexpr std::size_t value_bytes_kept = 201;

std::optional<JsonValue> member_at(const JsonValue& json, const std::string& pointer) {
  try {
    return std::optional<JsonValue>(std::in_place, json.at(JsonValue::json_pointer(pointer)));
  } catch (const JsonValue::exception&) {  // The value is not JSON, or has no such member.
    return std::nullopt;
  }
}

void erase_member(JsonValue& json, const std::string& pointer) {
  if (!member_at(json, pointer)) return;

  const JsonValue::json_pointer path(pointer);
  JsonValue& parent = json[path.parent_pointer()];
  if (parent.is_object()) parent.erase(path.back());
  if (parent.is_array()) json[path] = "*";
}

/// Returns the first column of a row that is compared. It stands in for a generated key.
std::string first_compared_column(const std::string& row) {
  const JsonValue columns = parse_json(row);
  const auto found = std::find_if(columns.begin(), columns.end(),
                                  [](const JsonValue& column) { return column != "*"; });
  return found == columns.end() ? "" : plain_text_of(*found);
}

Result<> check_pointer(const std::string& pointer) {
  try {
    (void)JsonValue::json_pointer(pointer);
    return {};
  } catch (const JsonValue::exception&) {
    return Error(Errc::invalid_argument,
                 "in a JSON pointer, '~' is written as '~0' and '/' as '~1'");
  }
}

}  // namespace

struct Identity::Pattern : RE2 {
  using RE2::RE2;

  static Result<std::shared_ptr<const Pattern>> compile(const std::string& text) {
    auto compiled = std::make_shared<const Pattern>(text, RE2::Quiet);
    if (!compiled->ok())
      return Error(Errc::invalid_argument,
                   "this is not a pattern in RE2's syntax: " + compiled->error());
    return compiled;
  }

  /// Returns the first group of the next match, or the whole match if there is no group. Advances
  /// `position` past the match.
  std::optional<std::string_view> search(std::string_view text, std::size_t& position) const {
    re2::StringPiece found[2];
    const int count = NumberOfCapturingGroups() > 0 ? 2 : 1;
    if (position > text.size() ||
        !Match({text.data(), text.size()}, position, text.size(), UNANCHORED, found, count))
      return std::nullopt;

    position = static_cast<std::size_t>(found[0].data() - text.data()) + found[0].size();
    return std::string_view(found[count - 1].data(), found[count - 1].size());
  }
};

Result<Identity> Identity::of(const Program& program, std::shared_ptr<const InputIds> ids,
                              std::optional<WallTime> date) {
  Identity identity;
  identity.id_ = program.id;
  identity.is_last_value_ = program.guarantee == checkers::Guarantee::last_value;
  identity.is_ordered_ = program.ordered;
  identity.input_ids_ = std::move(ids);
  identity.date_ = date;
  for (const IoChannel& output : program.outputs()) {
    if (!output.is_topic()) identity.keyless_outputs_.insert(output.item);
  }
  for (const std::string& member : program.ignore) {
    TRY(check_pointer(pointer_to(member)));
    identity.ignored_.insert(pointer_to(member));
  }

  if (program.id.starts_with('/')) {
    TRY(check_pointer(program.id));
  } else if (!program.id.empty() && program.id != "key" && program.id != "input") {
    identity.id_pattern_ = TRY(Pattern::compile(program.id));
  }

  if (!program.confirms.empty()) identity.confirmation_ = TRY(Pattern::compile(program.confirms));
  return identity;
}

std::vector<std::string> Identity::find_in(std::string_view value, bool takes_all) const {
  std::vector<std::string> ids;
  if (id_pattern_) {
    std::size_t position = 0;
    while (const std::optional<std::string_view> found = id_pattern_->search(value, position)) {
      ids.emplace_back(*found);
      if (!takes_all || found->empty()) break;
    }
    return ids;
  }

  const std::optional<JsonValue> found = member_at(parse_json(value), id_);
  if (!found) return {};
  if (!takes_all || !found->is_array()) return {plain_text_of(*found)};
  for (const JsonValue& item : *found) ids.push_back(plain_text_of(item));
  return ids;
}

std::string Identity::compared_part_of(const std::string& value,
                                       const Comparison& comparison) const {
  if (ignored_.empty() && comparison.ignored.empty()) return value;
  JsonValue json = parse_json(value);
  if (!json.is_structured()) return value;

  for (const std::string& pointer : ignored_) erase_member(json, pointer);
  for (const std::string& pointer : comparison.ignored) {
    // A null member, such as an unset `paid_at`, stays null, so that it still differs from a set
    // value.
    const std::optional<JsonValue> member =
        pointer.starts_with('/') ? member_at(json, pointer) : std::nullopt;
    if (member && !member->is_null()) json[JsonValue::json_pointer(pointer)] = "*";
  }
  return plain_text_of(json);
}

std::vector<std::string> Identity::ids_of(const WrittenRecord& record,
                                          const Comparison& comparison) const {
  using Unit = Comparison::Unit;
  const auto names_of_inputs = [this](const std::vector<std::size_t>& inputs) {
    std::vector<std::string> names;
    for (const std::size_t input : inputs) names.push_back(input_ids_->id_of(input));
    return names;
  };

  if (id_ == "input" || comparison.unit == Unit::each_input)
    return names_of_inputs(input_ids_->distinct_in(record.value + " " + record.key));
  if (id_ == "key") return {record.key};
  if (!id_.empty()) {
    // An HTTP call's id may appear only in its URL, which is part of the record's key.
    std::vector<std::string> ids = find_in(record.value, comparison.unit == Unit::each_id);
    return ids.empty() && keyless_outputs_.contains(record.output) && !is_last_value_
               ? find_in(record.key, false)
               : ids;
  }
  if (comparison.unit == Unit::each_id) return names_of_inputs(input_ids_->all_in(record.value));

  std::vector<std::string> ids;
  if (comparison.unit == Unit::each_item) {
    for (const JsonValue& item :
         member_at(parse_json(record.value), comparison.items).value_or(JsonValue()))
      ids.push_back(compared_part_of(plain_text_of(item), comparison));
  } else {
    const std::string value = compared_part_of(record.value, comparison);
    const bool has_key = !record.key.empty() && !confirmation_ && !is_last_value_ &&
                         !comparison.ignored.contains("key");
    ids = {has_key ? fmt::format("{}: {}", record.key, value) : value};
  }

  for (std::string& id : ids) {
    if (comparison.ignores_times) id = without_times(id, date_);
  }
  return ids;
}

std::vector<checkers::OutputRecord> Identity::of_record(const WrittenRecord& record) const {
  const auto found = comparisons.find(record.output);
  std::vector<std::string> ids =
      ids_of(record, found != comparisons.end() ? found->second : Comparison());

  const bool is_line = record.output.empty();
  if (is_line && (ids.empty() || record.value.empty())) return {};
  const bool is_empty_batch =
      ids.empty() && found != comparisons.end() &&
      found->second.unit == Comparison::Unit::each_item &&
      member_at(parse_json(record.value), found->second.items) == JsonValue::array();
  if (is_empty_batch) return {};
  if (ids.empty()) ids.push_back(record.value);

  // Under the last-value guarantee, `id` extracts the key from a printed line.
  std::string key =
      is_line && is_last_value_ ? std::exchange(ids.front(), record.value) : record.key;
  const bool has_hidden_columns = id_.empty() && ids.front() != record.value;
  if (record.is_row && is_last_value_ && has_hidden_columns)
    key = first_compared_column(ids.front());
  const std::string value = record.value.substr(0, value_bytes_kept);

  std::vector<checkers::OutputRecord> records;
  for (const std::string& id : ids) {
    std::vector<std::size_t> inputs = input_ids_->distinct_in(id);
    if (inputs.empty() && ids.size() == 1)
      inputs = input_ids_->distinct_in(record.value + " " + record.key);

    // A database row or an HTTP call has no key of its own, so the order check uses the key of its
    // input.
    const bool takes_input_key =
        is_ordered_ && inputs.size() == 1 && !is_line && keyless_outputs_.contains(record.output);
    records.push_back({record.output, takes_input_key ? input_ids_->keys.at(inputs.front()) : key,
                       id, value, std::move(inputs)});
  }
  return records;
}

std::vector<checkers::OutputRecord> Identity::of_records(std::span<const WrittenRecord> records,
                                                         std::vector<Time>* times) const {
  std::vector<checkers::OutputRecord> all;
  std::map<std::pair<std::string, std::string>, std::vector<std::size_t>> rows_by_key;
  for (const WrittenRecord& record : records) {
    for (checkers::OutputRecord& one : of_record(record)) {
      if (record.is_row && is_last_value_) rows_by_key[{one.topic, one.key}].push_back(all.size());
      if (times != nullptr) times->push_back(record.at);
      all.push_back(std::move(one));
    }
  }

  for (auto& [key, rows] : rows_by_key) {
    std::ranges::sort(rows, {}, [&](std::size_t row) { return std::string_view(all[row].id); });
    for (std::size_t rank = 1; rank < rows.size(); ++rank)
      all[rows[rank]].key += fmt::format(" (row {})", rank + 1);
  }
  return all;
}

std::optional<std::string> Identity::confirmed_by(std::string_view line) const {
  std::size_t end = 0;
  const std::optional<std::string_view> found =
      confirmation_ ? confirmation_->search(line, end) : std::nullopt;
  if (!found) return std::nullopt;
  if (confirmation_->NumberOfCapturingGroups() > 0) return std::string(*found);

  return std::string(line.substr(std::min(line.size(), line.find_first_not_of(" \t:", end))));
}

std::string pointer_to(const std::string& member) {
  return member.starts_with('/') ? member : "/" + member;
}

}  // namespace faultline::harness
