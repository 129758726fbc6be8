#include "reports/grid.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

namespace faultline::reports {
namespace {

// Edges at the same moment are sorted in this order, so that a box ends before the next box begins.
enum class BoxEdge : std::uint8_t { bottom, both, top };

std::vector<Time> assign_rows(std::vector<Box>& boxes) {
  std::multimap<std::pair<Time, BoxEdge>, Box*> edges;
  for (Box& box : boxes) {
    const bool lasts = box.begin < box.end;
    edges.emplace(std::pair(box.begin, lasts ? BoxEdge::top : BoxEdge::both), &box);
    if (lasts) edges.emplace(std::pair(box.end, BoxEdge::bottom), &box);
  }

  std::vector<Time> rows;
  std::set<std::string_view> lanes_in_row;
  for (const auto& [moment, box] : edges) {
    const auto [at, edge] = moment;
    if (rows.empty() || rows.back() != at || lanes_in_row.contains(box->lane)) {
      rows.push_back(at);
      lanes_in_row.clear();
    }
    lanes_in_row.insert(box->lane);
    if (edge != BoxEdge::bottom) box->first_row = rows.size() - 1;
    box->last_row = rows.size() - 1;
  }
  return rows;
}

// From top to bottom, each box of the lane takes the first column that is free.
void add_lane(const std::string& lane, Grid& grid) {
  std::map<std::size_t, Box*> by_first_row;
  for (Box& box : grid.boxes) {
    if (box.lane == lane) by_first_row[box.first_row] = &box;
  }
  // The row up to which each of the lane's columns is occupied.
  std::vector<std::size_t> taken_until;
  for (const auto& [row, box] : by_first_row) {
    std::size_t column = 0;
    while (column < taken_until.size() && taken_until[column] >= row) ++column;
    if (column == taken_until.size()) taken_until.emplace_back();
    taken_until[column] = box->last_row;
    box->column = grid.columns.size() + column;
  }
  grid.columns.insert(grid.columns.end(), taken_until.size(), lane);
}

}  // namespace

Grid lay_out(std::vector<Box> boxes) {
  Grid grid;
  grid.rows = assign_rows(boxes);
  grid.boxes = std::move(boxes);
  for (const Box& box : grid.boxes) {
    if (std::ranges::find(grid.columns, box.lane) == grid.columns.end()) add_lane(box.lane, grid);
  }
  return grid;
}

}  // namespace faultline::reports
