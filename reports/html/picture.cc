#include "reports/html/picture.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/sort.h"
#include "reports/html/markup.h"

namespace faultline::reports {
namespace {

constexpr std::size_t max_milestones = 8;
constexpr std::size_t max_columns = 8;
constexpr std::size_t line_bytes = 72;
constexpr std::size_t row_bytes_max = 1000;
// Pixels.
constexpr int time_width = 100;
constexpr int column_width = 92;
constexpr int text_width = 570;
constexpr int head_height = 40;
constexpr int row_height = 40;  // With up to two lines.
constexpr int line_height = 15;

// The light colours are attributes, because mail programs drop style sheets.
constexpr std::string_view dark_colours =
    "<style>@media screen and (prefers-color-scheme: dark) { #picture { fill: #e6e9ef } #picture "
    ".paper { fill: #171b22 } #picture .violation { fill: #ff8078 } #picture .aside { fill: "
    "#9aa4b5 } }</style>";

struct PictureRow {
  Time at{};
  std::string lane{};
  std::string text{};
  // The row's number in the chain, starting at 1, or 0 if it is not in the chain.
  std::size_t number = 0;
  std::string_view colour = "#7a8597";
  std::string from{};  // The lane that an arrow comes from.
};

/// Breaks `text` into lines at blanks, and inside a word that is longer than a line.
std::vector<std::string> picture_lines(std::string_view whole) {
  const std::string bounded = shortened(whole, row_bytes_max);
  std::string_view text = bounded;
  std::vector<std::string> lines;
  while (text.size() > line_bytes) {
    const std::size_t blank = text.rfind(' ', line_bytes);
    std::size_t end = std::min(blank, line_bytes);
    while (end > 1 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
    lines.emplace_back(text.substr(0, end));
    text.remove_prefix(end == blank ? end + 1 : end);
  }
  lines.emplace_back(text);
  return lines;
}

/// Adds rows for the log's milestones, such as elections and ISR changes, that are closest to
/// `instants`.
void add_milestones(std::vector<PictureRow>& rows, const Diagram& diagram,
                    std::span<const Time> instants) {
  std::vector<PictureRow> more;
  for (const Mark& mark : diagram.marks) {
    const bool told = std::ranges::binary_search(instants, mark.at);
    const bool between = mark.at > instants.front() && mark.at < instants.back();
    if (mark.kind == Mark::Kind::event || mark.subject != diagram.log.name) continue;
    if (told || (!between && instants.size() > 1)) continue;
    more.push_back({mark.at, mark.lane,
                    mark.kind == Mark::Kind::isr ? mark.text : mark.lane + ": " + mark.text});
  }
  sort_range(more, {},
             [&](const PictureRow& row) { return distance_to(instants, row.at, row.at); });
  more.resize(std::min(more.size(), max_milestones));
  rows.insert(rows.end(), more.begin(), more.end());
}

std::vector<PictureRow> picture_rows(const Diagram& diagram, std::span<const Cause> chain) {
  // The colour for each Cause::Kind.
  constexpr std::string_view colours[] = {"#b45f06", "#2b62c9", "#cf2f27"};
  std::vector<PictureRow> rows;
  for (const Operation& operation : diagram.operations) {
    const auto describes_operation = [&](const Cause& cause) {
      return Time(cause.at) == operation.end && cause.node == operation.lane;
    };
    if (!operation.offending || std::ranges::any_of(chain, describes_operation)) continue;
    const Message* response = response_to(diagram, operation);
    rows.push_back({operation.end, operation.lane,
                    operation.gist.empty() ? operation.text : operation.gist, 0, colours[2],
                    response == nullptr ? "" : response->from});
  }

  for (std::size_t i = 0; i < chain.size(); ++i)
    rows.push_back({Time(chain[i].at), chain[i].node, chain[i].text, i + 1,
                    colours[static_cast<std::size_t>(chain[i].kind)]});
  add_milestones(rows, diagram, decisive_instants(diagram, chain));
  if (rows.empty()) rows.push_back({diagram.end, "", "the run ends"});
  sort_range(rows, {}, [](const PictureRow& row) { return std::pair(row.at, row.number); });
  return rows;
}

class Picture {
 public:
  Picture(const Diagram& diagram, std::span<const Cause> chain)
      : diagram_(diagram), rows_(picture_rows(diagram, chain)), links_(chain.size()) {
    for (const PictureRow& row : rows_) {
      const auto lines = static_cast<int>(picture_lines(row.text).size());
      tops_.push_back(tops_.back() + row_height + line_height * std::max(lines - 2, 0));
    }

    std::set<std::string> wanted;
    for (const PictureRow& row : rows_) wanted.insert({row.lane, row.from});
    for (const ReplicaState& state : diagram.log.states) {
      if (wanted.size() < max_columns) wanted.insert(state.node);
    }
    for (const Lane& lane : diagram.lanes) {
      if (columns_.size() < max_columns && wanted.contains(lane.name))
        columns_.push_back(lane.name);
    }
  }

  std::string draw() const {
    const int height = top_of(rows_.size()) + 12;
    std::string svg = fmt::format(
        R"(<svg id="picture" xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {0} {1}" width="{0}" height="{1}" role="img" )"
        R"(font-family="Inter, system-ui, sans-serif" font-size="13" fill="#1b2230">)"
        R"(<title>What happened, from top to bottom</title>)"
        R"({2}<rect class="paper" width="100%" height="100%" fill="#fff"/>)",
        text_left() + text_width, height, dark_colours);

    for (const std::string& lane : columns_) {
      svg += fmt::format(
          R"(<text x="{0}" y="24" text-anchor="middle" font-weight="600" font-size="12">{1}</text>)"
          R"(<path d="M{0} 32V{2}" stroke="#7a8597" stroke-opacity=".5"/>)",
          x_of(lane), name_markup(lane, 13), height - 8);
    }

    svg += bands();
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const int y = (top_of(i) + top_of(i + 1)) / 2;
      svg += "\n" + words(rows_[i], y) + dot(rows_[i], y);
    }
    return svg + "</svg>";
  }

 private:
  int top_of(std::size_t row) const { return tops_.at(row); }
  int text_left() const {
    return time_width + column_width * static_cast<int>(columns_.size()) + 36;
  }
  // A row without a column has its dot beside its text.
  int x_of(const std::string& lane) const {
    const auto column = std::ranges::find(columns_, lane);
    if (column == columns_.end()) return text_left() - 20;
    return time_width + column_width * static_cast<int>(column - columns_.begin()) +
           column_width / 2;
  }

  // A band covers the rows during which its fault was active. If several bands begin at the same
  // position, only the first is drawn.
  std::string bands() const {
    std::string svg;
    std::set<std::pair<std::string, std::size_t>> taken;
    for (const checkers::FaultInterval& fault : diagram_.faults) {
      const auto first = static_cast<std::size_t>(
          std::ranges::lower_bound(rows_, fault.begin, {}, &PictureRow::at) - rows_.begin());
      const auto end = static_cast<std::size_t>(
          std::ranges::upper_bound(rows_, fault.end, {}, &PictureRow::at) - rows_.begin());
      if (end <= first) continue;
      for (const std::string& lane : affected_lanes(diagram_, fault)) {
        if (std::ranges::find(columns_, lane) == columns_.end() ||
            !taken.emplace(lane, first).second)
          continue;
        svg += fmt::format(
            R"(<rect x="{}" y="{}" width="76" height="{}" rx="5" fill="#e8962e" fill-opacity=".24"/>)"
            R"(<text x="{}" y="{}" text-anchor="middle" font-size="10">{}</text>)",
            x_of(lane) - 38, top_of(first) - 5, top_of(end) - top_of(first) - 1, x_of(lane),
            top_of(first) + 6,
            markup(fault.name == "partition" ? "network cut" : shortened(fault.name, 13)));
      }
    }
    return svg;
  }

  std::string words(const PictureRow& row, int y) const {
    constexpr std::string_view aside = R"( class="aside" fill="#5a6577")";
    const std::string_view link_style =
        row.number == links_ ? R"( class="violation" fill="#cf2f27")" : "";
    const std::string_view style = row.number == 0 ? aside : link_style;
    std::string svg =
        fmt::format(R"(<text x="{}" y="{}" text-anchor="end" font-size="12"{}>{}</text>)",
                    time_width - 8, y + 4, aside, moment_text(diagram_, row.at));

    const std::vector<std::string> lines = picture_lines(row.text);
    int baseline = y + 4 - line_height * (static_cast<int>(lines.size()) - 1) / 2;
    for (const std::string& line : lines) {
      svg += fmt::format(R"(<text x="{}" y="{}"{}>{}</text>)", text_left(), baseline, style,
                         markup(line));
      baseline += line_height;
    }
    return svg;
  }

  std::string dot(const PictureRow& row, int y) const {
    const int x = x_of(row.lane);
    std::string svg = fmt::format(
        R"(<path d="M{} {}H{}" stroke="#7a8597" stroke-dasharray="1 4"/>)", x, y, text_left() - 8);
    if (!row.from.empty()) {
      const int back = x_of(row.from) < x ? -7 : 7;
      svg += fmt::format(R"(<path d="M{0} {1}H{2}l{3} -4v8l{4} -4" stroke="{5}" fill="{5}"/>)",
                         x_of(row.from), y, x + back, back, -back, row.colour);
    }
    svg += fmt::format(R"(<circle cx="{}" cy="{}" r="{}" fill="{}"/>)", x, y,
                       row.number == 0 ? 4 : 10, row.colour);
    if (row.number == 0) return svg;
    return svg +
           fmt::format(
               R"(<text x="{}" y="{}" text-anchor="middle" font-size="11" font-weight="700" fill="#fff">{}</text>)",
               x, y + 4, row.number);
  }

  const Diagram& diagram_;
  const std::vector<PictureRow> rows_;
  const std::size_t links_;
  std::vector<int> tops_{head_height};  // Of each row, and then the bottom of the last.
  std::vector<std::string> columns_;
};

}  // namespace

std::string moment_text(const Diagram& diagram, Time at) {
  const double seconds = std::chrono::duration<double>(at.time_since_epoch()).count();
  if (!diagram.has_clock) return fmt::format("event {:.0f}", seconds);
  return diagram.end < Time(10ms) ? fmt::format("{} ns", at.time_since_epoch().count())
                                  : checkers::seconds_text(at);
}

std::string picture_svg(const Diagram& diagram, std::span<const Cause> chain) {
  return Picture(diagram, chain).draw();
}

}  // namespace faultline::reports
