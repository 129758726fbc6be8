// A text table for people. Each column is as wide as its widest cell, with two spaces between
// columns.
#pragma once

#include <string>
#include <vector>

namespace faultline::cli {

class Table {
 public:
  explicit Table(std::vector<std::string> heads) : rows_{std::move(heads)} {}

  /// Adds a row, and escapes its cells (base/names/printable.h). Requires: there is one cell per
  /// column.
  void add(std::vector<std::string> cells);
  /// Like add(), but shows an empty cell as "-", and escapes a cell that is "-" itself.
  void add_marking_empty(std::vector<std::string> cells);
  /// Prints the table to stdout.
  void print() const;

 private:
  std::vector<std::vector<std::string>> rows_;  // The first row holds the column headings.
};

}  // namespace faultline::cli
