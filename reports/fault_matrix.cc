#include "reports/fault_matrix.h"

#include <fmt/format.h>

#include <array>

#include "reports/json_fields.h"
#include "reports/text.h"

namespace faultline::reports {

constexpr std::array<std::string_view, 6> names_of(FaultMatrix::State) {
  return {"untested", "not reached", "inconclusive", "overwritten", "passed", "failed"};
}

std::string FaultMatrix::Cell::text() const {
  std::string name = variant.empty() ? fault : fault + " " + variant;
  if (state == State::untested) return name;
  return fmt::format("{} ({})", name, names_of(state).at(static_cast<std::size_t>(state)));
}

std::size_t FaultMatrix::cells() const {
  std::size_t count = 0;
  for (const Request& row : rows) count += row.cells.size();
  return count;
}

std::size_t FaultMatrix::tested() const {
  std::size_t count = 0;
  for (const Request& row : rows)
    count += static_cast<std::size_t>(std::ranges::count_if(row.cells, &Cell::is_tested));
  return count;
}

void FaultMatrix::add(const FaultMatrix& other) {
  for (const Request& row : other.rows) {
    auto own = std::ranges::find(rows, row.name, &Request::name);
    if (own == rows.end()) own = rows.insert(own, row);
    for (const Cell& cell : row.cells) {
      auto same = std::ranges::find_if(own->cells, [&](const Cell& one) {
        return one.fault == cell.fault && one.variant == cell.variant;
      });
      if (same == own->cells.end()) same = own->cells.insert(same, cell);
      same->state = std::max(same->state, cell.state);
    }
  }
}

std::string matrix_summary(const FaultMatrix& matrix) {
  constexpr std::size_t names_max = 8;

  std::vector<std::string> unmet;
  std::uint64_t left_out = 0;
  for (const FaultMatrix::Request& row : matrix.rows) {
    left_out += row.stands_for;
    if (std::ranges::none_of(row.cells, &FaultMatrix::Cell::is_tested))
      unmet.push_back("'" + row.name + "'");
  }

  std::string text = fmt::format("{} of {} cells were tested, each a fault at one kind of request",
                                 matrix.tested(), matrix.cells());
  if (left_out > 0) text += fmt::format(" ({} similar requests have no cells)", left_out);
  const std::size_t shown = std::min(unmet.size(), names_max);
  if (shown > 0)
    text += fmt::format(". None at {}", fmt::join(std::span(unmet).first(shown), ", "));
  if (shown < unmet.size()) text += fmt::format(" and {} more", unmet.size() - shown);
  return text;
}

std::string untested_text(const FaultMatrix& matrix) {
  std::string text;
  for (const FaultMatrix::Request& row : matrix.rows) {
    std::vector<std::string> names;
    for (const FaultMatrix::Cell& cell : row.cells) {
      if (!cell.is_tested()) names.push_back(cell.text());
    }
    const Row cells = list_row("", names);
    if (!names.empty())
      text += fmt::format("  {} ({})\n", row.name, row.phase) + rows_text({&cells, 1});
  }
  return text;
}

void list_fields(const JsonFields& field, FaultMatrix::Cell& it) {
  field("fault", it.fault)("variant", it.variant)("state", it.state);
}
void list_fields(const JsonFields& field, FaultMatrix::Request& it) {
  field("request", it.name)("phase", it.phase)("stands_for", it.stands_for)("cells", it.cells);
}
void list_fields(const JsonFields& field, FaultMatrix& it) { field("rows", it.rows); }

nlohmann::ordered_json matrix_json(FaultMatrix matrix) {
  nlohmann::ordered_json json{{"cells", matrix.cells()}, {"tested", matrix.tested()}};
  JsonFields{json, false}.carry(matrix);
  return json;
}

FaultMatrix read_matrix(nlohmann::ordered_json json) {
  try {
    FaultMatrix matrix;
    JsonFields{json, true}.carry(matrix);
    return matrix;
  } catch (const nlohmann::ordered_json::exception&) {
    return {};
  }
}

}  // namespace faultline::reports
