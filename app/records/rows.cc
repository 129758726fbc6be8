#include "app/records/rows.h"

#include <algorithm>

#include "app/records/json.h"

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
    WrittenRecord& row =
        rows.emplace_back(WrittenRecord{.output = "", .key = "", .value = line, .is_row = true});
    const std::size_t key_end = line.find(separator_in(line, has_header ? "" : "\t|, "));
    if (program.guarantee == checkers::Guarantee::last_value && key_end != std::string::npos)
      row.key = line.substr(0, key_end);

    const std::vector<std::string> columns =
        columns_in(line, separator_in(line, has_header || line.starts_with('{') ? "" : "\t|"));
    if (columns.size() > 1 && !has_pattern) row.value = row_as_json(names, columns);
  }
  return rows;
}

}  // namespace faultline::harness
