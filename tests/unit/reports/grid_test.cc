#include "reports/grid.h"

#include "catch2.h"

namespace faultline::reports {
namespace {

TEST_CASE("grid: consecutive boxes in one lane are stacked vertically") {
  const Grid grid = lay_out(
      {{"a", Time(2ms), Time(3ms)}, {"a", Time(2ms), Time(2ms)}, {"a", Time(1ms), Time(2ms)}});
  CHECK(grid.columns.size() == 1);
  CHECK(grid.boxes[2].last_row < grid.boxes[1].first_row);
  CHECK(grid.boxes[1].last_row < grid.boxes[0].first_row);
}

TEST_CASE(
    "grid: overlapping boxes in one lane are side by side, and all lanes use the same row for an "
    "instant") {
  const Grid grid = lay_out(
      {{"a", Time(1ms), Time(3ms)}, {"b", Time(1ms), Time(3ms)}, {"a", Time(2ms), Time(2ms)}});
  CHECK(grid.columns == std::vector<std::string>{"a", "a", "b"});
  CHECK(grid.rows.size() == 3);
  CHECK(grid.boxes[0].column == 0);
  CHECK(grid.boxes[1].column == 2);
  CHECK(grid.boxes[2].column == 1);
}

}  // namespace
}  // namespace faultline::reports
