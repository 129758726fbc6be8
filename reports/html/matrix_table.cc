#include "reports/html/matrix_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/html/markup.h"

namespace faultline::reports {
namespace {

std::string square_html(const FaultMatrix::Cell& cell) {
  std::pair look("untested", "□");
  if (cell.state == FaultMatrix::State::passed) look = {"passed", "■"};
  if (cell.state == FaultMatrix::State::failed) look = {"failed", "✖"};
  return fmt::format(R"(<span class="{}" title="{}">{}</span>)", look.first, markup(cell.text()),
                     look.second);
}

}  // namespace

std::string matrix_html(const FaultMatrix& matrix) {
  // The matrix may come from a file, and the table has rows times columns entries.
  constexpr std::size_t columns_max = 64;

  std::vector<std::string_view> faults;
  for (const FaultMatrix::Request& row : matrix.rows) {
    for (const FaultMatrix::Cell& cell : row.cells) {
      if (faults.size() < columns_max && std::ranges::count(faults, cell.fault) == 0)
        faults.push_back(cell.fault);
    }
  }
  if (faults.empty()) return {};

  std::string html = "<tr><th>request</th><th>phase</th>";
  for (const std::string_view fault : faults) html += "<th>" + element("span", fault) + "</th>";
  for (const FaultMatrix::Request& row : matrix.rows) {
    html += "</tr>\n<tr>" + element("td", row.name) + element("td", row.phase);
    for (const std::string_view fault : faults) {
      html += "<td>";
      for (const FaultMatrix::Cell& cell : row.cells) {
        if (cell.fault == fault) html += square_html(cell);
      }
      html += "</td>";
    }
  }
  return html + "</tr>\n";
}

}  // namespace faultline::reports
