#include "harness/programs/application/records/rows.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "base/text.h"
#include "harness/programs/application/records/channel.h"
#include "harness/programs/application/records/json.h"
#include "harness/programs/application/system.h"

namespace faultline::harness {
namespace {

std::vector<std::string> columns_in(const std::string& line, char separator) {
  std::vector<std::string> columns(1);
  for (const char byte : line) {
    if (byte == separator) columns.emplace_back();
    if (byte != separator) columns.back() += byte;
  }
  return columns;
}

/// Returns: the first of `separators` that the line has, or else a tab.
char separator_in(const std::string& line, std::string_view separators) {
  const auto found = std::ranges::find_first_of(separators, line);
  return found == separators.end() ? '\t' : *found;
}

/// A column without a name uses its number as its name.
std::string row_as_json(const std::vector<std::string>& names,
                        const std::vector<std::string>& columns) {
  JsonValue row = JsonValue::object();
  for (std::size_t i = 0; i < columns.size(); ++i) {
    JsonValue value = parse_json(columns[i]);
    if (!value.is_structured()) value = columns[i];
    if (columns[i].empty() || columns[i] == "NULL") value = nullptr;
    row[i < names.size() && !row.contains(names[i]) ? names[i] : std::to_string(i + 1)] = value;
  }
  return plain_text_of(row);
}

bool is_named_like_key(const std::string& column) {
  // PostgreSQL folds a name such as orderId to lower case, so "id" needs no separator.
  static const RE2 name_of_key("(?i).*(id|_key|_no)");
  static const RE2 name_of_aggregate("(?i:min|max|first|last|latest)(id|[_A-Z].*)");
  static const RE2 name_of_amount("(?i).*paid|.*valid|(.*_|min|max|high.*|low.*|best)?bid");
  if (RE2::FullMatch(column, name_of_aggregate)) return false;
  return RE2::FullMatch(column, name_of_key) && !RE2::FullMatch(column, name_of_amount);
}

/// Returns the row's columns if the first one may be a serial number, or else null.
JsonValue columns_with_serial_number(const WrittenRecord& row) {
  JsonValue columns = parse_json(row.value);
  if (!columns.is_object() || columns.empty()) return nullptr;

  // A column with another name, such as invoice_no, may be a result that the program computes.
  const std::string name = in_lower_case(columns.begin().key());
  if (name != "id" && name != "pk") return nullptr;
  if (!integer_value<std::uint64_t>(row.key)) return nullptr;
  return columns;
}

using NaturalKey = std::vector<std::string>;

/// Returns the `width` columns that follow the row's serial number, if they can be a key and leave
/// a column for the value. A number may be a total, so it counts only if it is named like a key.
std::optional<NaturalKey> natural_key_in(const JsonValue& columns, std::size_t width) {
  if (columns.size() < width + 2) return std::nullopt;

  NaturalKey key;
  for (auto column = std::next(columns.begin()); key.size() < width; ++column) {
    key.push_back(plain_text_of(*column));
    if (parse_json(key.back()).is_number() && !is_named_like_key(column.key())) return std::nullopt;
  }
  return key;
}

/// Returns the serial number of each row of `output`, by the narrowest natural key that is unique.
/// The map is empty if there is no such key.
std::map<NaturalKey, std::string> serial_numbers_in(std::span<const WrittenRecord> rows,
                                                    std::string_view output) {
  for (std::size_t width = 1;; ++width) {
    std::map<NaturalKey, std::string> numbers;
    bool is_unique = true;
    for (const WrittenRecord& row : rows) {
      if (row.output != output) continue;

      const std::optional<NaturalKey> key = natural_key_in(columns_with_serial_number(row), width);
      if (!key) return {};
      if (!numbers.emplace(*key, row.key).second) is_unique = false;
    }
    if (is_unique) return numbers;
  }
}

}  // namespace

std::vector<WrittenRecord> rows_in(std::span<const std::string> lines, bool has_header,
                                   const Program& program) {
  if (lines.empty()) return {};
  const std::vector<std::string> names =
      has_header ? columns_in(lines.front(), '\t') : std::vector<std::string>();
  const bool has_pattern = !program.id.empty() && !program.id.starts_with('/');

  std::vector<WrittenRecord> rows;
  for (const std::string& line : lines.subspan(has_header ? 1 : 0)) {
    if (line.empty()) continue;

    // A single-column row, such as a total, gets an empty key.
    WrittenRecord& row = rows.emplace_back(WrittenRecord{/*output=*/"", /*key=*/"", line});
    const std::size_t key_end = line.find(separator_in(line, has_header ? "" : "\t|, "));
    if (program.guarantee == checkers::Guarantee::last_value && key_end != std::string::npos)
      row.key = line.substr(0, key_end);

    const std::vector<std::string> columns =
        columns_in(line, separator_in(line, has_header || line.starts_with('{') ? "" : "\t|"));
    if (columns.size() > 1 && !has_pattern) row.value = row_as_json(names, columns);
  }
  return rows;
}

void adopt_serial_numbers(std::span<WrittenRecord> rows, std::span<const WrittenRecord> baseline,
                          std::string_view output) {
  const std::map<NaturalKey, std::string> numbers = serial_numbers_in(baseline, output);
  if (numbers.empty()) return;
  const std::size_t width = numbers.begin()->first.size();

  // A repeated number or an unknown key shows that the columns are not what their names suggest,
  // or that the output is wrong anyway. Then no row is changed.
  std::vector<WrittenRecord> renumbered(rows.begin(), rows.end());
  std::set<std::string> own_numbers;
  for (WrittenRecord& row : renumbered) {
    JsonValue columns = columns_with_serial_number(row);
    const std::optional<NaturalKey> key = natural_key_in(columns, width);
    if (!key || !numbers.contains(*key)) return;
    if (!own_numbers.insert(row.key).second) return;

    row.key = numbers.at(*key);
    columns.front() = row.key;
    row.value = plain_text_of(columns);
  }
  std::ranges::move(renumbered, rows.begin());
}

std::optional<std::string> join_rows_of_one_key(std::vector<WrittenRecord>& rows) {
  std::optional<std::string> repeated;
  std::map<std::string, WrittenRecord> by_key;
  for (const WrittenRecord& row : std::exchange(rows, {})) {
    const auto [known, is_new] = by_key.emplace(row.key, row);
    if (is_new) continue;
    known->second.value += " and " + row.value;
    repeated = row.key;
  }

  for (const auto& [key, row] : by_key) rows.push_back(row);
  return repeated;
}

Result<std::vector<WrittenRecord>> read_rows(Env& env, const Run& run, Dependencies& dependencies,
                                             const ProgramNode& instance,
                                             const std::string& output) {
  const IoChannel channel(output);
  if (const MockServer* mock = dependencies.mock_server_named(channel.prefix))
    return mock->calls(channel.text);

  const Program* server = program_named(run.scenario, channel.prefix);
  const CommandOutput printed =
      TRY(server != nullptr
              ? dependencies.run_client(env, *server, server->query, channel.text)
              : dependencies.run_command(env, *instance.machine(), instance.name(), channel.text));
  if (!printed.failure.empty())
    return Error(Errc::invalid_argument, "the output '" + output + "' " + printed.failure);

  return rows_in(printed.lines, server != nullptr && server->query_header,
                 static_cast<const Program&>(instance.program()));
}

void estimate_times(std::span<WrittenRecord> rows, const Observation& seen, Time previous_read) {
  std::map<std::size_t, Time> by_input;
  std::vector<Time> all;
  for (const ServerCall& call : seen.calls) {
    if (call.kind == nullptr || call.kind->purpose != Purpose::write || !call.has_taken_effect ||
        call.is_idle)
      continue;
    all.push_back(call.responded.value_or(call.sent));
    for (const std::size_t input : call.inputs) by_input.emplace(input, all.back());
  }

  const bool has_calls = !all.empty();
  for (const FedRecord& record : seen.input) {
    if (!has_calls) all.push_back(record.written);
    for (const std::size_t input : record.inputs) by_input.emplace(input, record.written);
  }

  for (std::size_t index = 0; index < rows.size(); ++index) {
    WrittenRecord& row = rows[index];
    if (row.at != Time{}) continue;

    const std::vector<std::size_t> inputs = seen.identity.input_ids().distinct_in(row.value);
    if (!all.empty()) row.at = all[((index + 1) * all.size() - 1) / rows.size()];
    if (!inputs.empty() && by_input.contains(inputs.back())) row.at = by_input.at(inputs.back());
    row.at = std::max({row.at, previous_read, seen.began});
  }
}

}  // namespace faultline::harness
