#include "reports/html/transcript.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "reports/html/markup.h"
#include "reports/html/picture.h"

namespace faultline::reports {
namespace {

// Each column shows this many rows around each event ("link") of the causal chain.
constexpr std::size_t rows_before_link = 4;
constexpr std::size_t rows_after_link = 2;

struct TranscriptRow {
  Time at{};
  std::string cells;
  bool follows_gap = false;  // Whether earlier rows of the same column were omitted.
};

/// Returns the rows stably sorted by time.
std::vector<TranscriptRow> by_time(const std::vector<TranscriptRow>& rows) {
  std::vector<TranscriptRow> sorted;
  for (const TranscriptRow& row : rows)
    sorted.insert(std::ranges::upper_bound(sorted, row.at, {}, &TranscriptRow::at), row);
  return sorted;
}

/// Adds the rows of `column` that are near a link. Requires: `column` is in chronological order.
void add_near_links(std::vector<TranscriptRow>& rows, const std::vector<TranscriptRow>& column,
                    std::span<const Cause> chain) {
  std::set<std::size_t> chosen;
  for (const Cause& cause : chain) {
    const auto later = std::ranges::upper_bound(column, Time(cause.at), {}, &TranscriptRow::at);
    const auto next = static_cast<std::size_t>(later - column.begin());
    const std::size_t end = std::min(next + rows_after_link, column.size());
    for (std::size_t index = next - std::min(next, rows_before_link); index < end; ++index)
      chosen.insert(index);
  }

  for (const std::size_t index : chosen) {
    rows.push_back(column[index]);
    rows.back().follows_gap = index > 0 && !chosen.contains(index - 1);
  }
}

}  // namespace

std::string transcript_html(const Diagram& diagram, std::span<const Cause> chain) {
  if (!diagram.program) return {};

  std::vector<TranscriptRow> requests;
  for (const Operation& request : diagram.operations) {
    const std::string text = request.offending ? element("b", request.text) : markup(request.text);
    requests.push_back(
        {request.end, fmt::format("{}<td>{}</td><td></td>", element("td", request.lane), text)});
  }

  std::vector<TranscriptRow> lines;
  for (const Mark& line : diagram.program->printed)
    lines.push_back({line.at, fmt::format("{}<td></td><td>{}</td>", element("td", line.lane),
                                          element("samp", line.text))});

  std::vector<TranscriptRow> rows;
  add_near_links(rows, by_time(requests), chain);
  add_near_links(rows, lines, chain);
  for (const Cause& cause : chain) {
    if (cause.kind == Cause::Kind::fault)
      rows.push_back({Time(cause.at),
                      fmt::format(R"(<td colspan="3" class="fault">{}</td>)", markup(cause.text))});
  }

  std::string html;
  for (const TranscriptRow& row : by_time(rows)) {
    html += fmt::format("<tr{}>{}{}</tr>\n", row.follows_gap ? R"( class="after-gap")" : "",
                        element("td", moment_text(diagram, row.at)), row.cells);
  }
  return html;
}

std::string missing_records_html(const Diagram& diagram) {
  if (!diagram.program) return {};

  std::string html;
  for (const MissingRecord& record : diagram.program->missing) {
    html += fmt::format("<tr>{}<td>{}</td><td>{}</td></tr>\n", element("td", record.topic),
                        element("samp", record.key), element("samp", record.value));
  }
  return html;
}

}  // namespace faultline::reports
