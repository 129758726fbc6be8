// Lays out the boxes of a space-time diagram so that they do not overlap.
//
// Rows are moments in chronological order. They are not to scale, because a finding spans seconds
// while its operations take microseconds. A lane has one column, or several adjacent columns if its
// boxes overlap in time.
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
  // These fields are passed to Graphviz.
  std::string name{};
  std::string label{};
  std::string_view style{};
  // lay_out() sets these fields.
  std::size_t column = 0;
  std::size_t first_row = 0;
  std::size_t last_row = 0;
};

struct Grid {
  /// Holds the lane of each column. Lanes are ordered by their first boxes.
  std::vector<std::string> columns;
  /// The time of each row. A moment has several rows if several things happen in one lane at that
  /// moment.
  std::vector<Time> rows;
  std::vector<Box> boxes;  // The boxes, in input order.
};

Grid lay_out(std::vector<Box> boxes);

}  // namespace faultline::reports
