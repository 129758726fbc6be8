// Row: one line of a summary, as a label and its text.
#pragma once

#include <string>
#include <vector>

namespace faultline::reports {

struct Row {
  std::string label;
  std::string text;
  bool brief = false;  // it is also part of the short form, which has to fit one screen
};

/// The items with commas between them, or "none".
inline Row list_row(std::string label, const std::vector<std::string>& items) {
  Row row{std::move(label), items.empty() ? "none" : ""};
  for (const std::string& item : items) row.text += (row.text.empty() ? "" : ", ") + item;
  return row;
}

}  // namespace faultline::reports
