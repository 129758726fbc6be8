// Row: one line of a summary, as a label and its text.
#pragma once

#include <string>
#include <vector>

namespace faultline::reports {

struct Row {
  std::string label;
  std::string text;
  /// Whether the row also appears in the short form, which must fit on one screen.
  bool brief = false;
  std::string summary{};  // If this is not empty, the short form has it in place of `text`.
};

/// Returns a row with the items separated by commas, or with "none".
inline Row list_row(std::string label, const std::vector<std::string>& items) {
  Row row{std::move(label), items.empty() ? "none" : ""};
  for (const std::string& item : items) row.text += (row.text.empty() ? "" : ", ") + item;
  return row;
}

}  // namespace faultline::reports
