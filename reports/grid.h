// Where the boxes of a space-time diagram go, so that none hides another.
//
// Rows are moments in their order, not to scale: a finding spans seconds, and its operations take microseconds. A lane is one
// column, or several side by side if its boxes overlap in time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace faultline::reports {

struct Box {
  std::string lane;
  Time begin{};
  Time end{};
  // For Graphviz.
  std::string name{};
  std::string label{};
  std::string_view style{};
  // Set by lay_out().
  std::size_t column = 0;
  std::size_t first_row = 0;
  std::size_t last_row = 0;
};

struct Grid {
  /// Holds the lane of each column. Lanes are ordered by their first boxes.
  std::vector<std::string> columns;
  std::vector<Time> rows;  // a moment has several rows if several things happen in one lane then
  std::vector<Box> boxes;  // in the order in which they were given
};

Grid lay_out(std::vector<Box> boxes);

}  // namespace faultline::reports
