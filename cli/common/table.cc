#include "cli/common/table.h"

#include <fmt/core.h>

#include <algorithm>

#include "base/check.h"
#include "base/names/printable.h"

namespace faultline::cli {

void Table::add(std::vector<std::string> cells) {
  ENSURE(cells.size() == rows_.front().size());
  for (std::string& cell : cells) {
    cell = printable(cell);
    // The padding would hide a blank at either end.
    if (cell.ends_with(' ')) cell.replace(cell.size() - 1, 1, "\\x20");
    if (cell.starts_with(' ')) cell.replace(0, 1, "\\x20");
  }
  rows_.push_back(std::move(cells));
}

void Table::add_marking_empty(std::vector<std::string> cells) {
  add(std::move(cells));
  for (std::string& cell : rows_.back()) {
    if (cell == "-") cell = "\\x2d";
    if (cell.empty()) cell = "-";
  }
}

void Table::print() const {
  std::vector<std::size_t> widths(rows_.front().size(), 0);
  for (const auto& row : rows_) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  for (const auto& row : rows_) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += row[i];
      line.append(widths[i] + 2 - row[i].size(), ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    fmt::print("{}\n", line);
  }
}

}  // namespace faultline::cli
