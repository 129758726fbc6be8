#include "reports/spacetime.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "checkers/labels.h"
#include "reports/finding.h"
#include "reports/grid.h"

namespace faultline::reports {

using checkers::FaultInterval;
using checkers::Finding;
using checkers::LogHistory;
using checkers::LogOperation;
using checkers::RunEvent;

namespace {

// Wraps `text` at word boundaries into lines of at most `width` letters. Text beyond `lines_max`
// lines is omitted.
std::string wrapped(std::string_view text, std::size_t width, std::size_t lines_max) {
  std::string result;
  for (std::size_t lines = 1; !text.empty(); ++lines) {
    std::size_t count = text.size();
    if (count > width) {
      const std::size_t blank = text.substr(0, width + 1).rfind(' ');
      count = blank == std::string_view::npos || blank == 0 ? checkers::letter_start(text, width)
                                                            : blank;
    }
    const bool left_out = lines == lines_max && count < text.size();
    result += checkers::dot_label(text.substr(0, count)) + (left_out ? " ..." : "");
    text.remove_prefix(count);
    while (text.starts_with(' ')) text.remove_prefix(1);
    if (lines == lines_max) break;
    if (!text.empty()) result += "\\n";
  }
  return result;
}

constexpr std::string_view failure_style =
    R"(style=filled fillcolor="#f7c6c5" color="#b3261e" penwidth=2)";
constexpr std::string_view allowed_style =
    R"(style=filled fillcolor="#fff0c2" color="#8a6d00" penwidth=2)";
constexpr std::string_view bystander_style =
    "style=filled fillcolor=white color=gray60 fontcolor=gray40";
constexpr std::string_view fault_style =
    R"(style="filled,dashed" fillcolor="#d8e2f7" color="#27408b")";
constexpr std::string_view event_style =
    R"(style="filled,rounded" fillcolor="#e8f3e8" color="#3c6e3c")";

std::vector<Box> boxes_of(const LogHistory& history, const Finding& finding, const Scene& scene) {
  const std::string_view witness_style = finding.failure ? failure_style : allowed_style;
  std::vector<Box> boxes;
  for (const std::uint32_t index : scene.operations) {
    const LogOperation& operation = history.operations[index];
    boxes.push_back({history.names.process(operation.process), operation.invoked, end_of(operation),
                     fmt::format("op{}", index),
                     fmt::format("op {}: {}", index, checkers::action_text(history, index)),
                     in_witness(scene, index) ? witness_style : bystander_style});
  }

  for (std::size_t i = 0; i < scene.faults.size(); ++i) {
    const FaultInterval& fault = *scene.faults[i];
    boxes.push_back(
        {fault.target, fault.begin, fault.end, fmt::format("fault{}", i), fault.name, fault_style});
  }

  for (std::size_t i = 0; i < scene.events.size(); ++i) {
    const RunEvent& event = *scene.events[i].event;
    boxes.push_back({event.node.empty() ? "run" : event.node, event.at, event.at,
                     fmt::format("event{}", i), event.text, event_style});
  }

  if (scene.witness.empty() && finding.seen)
    boxes.push_back(
        {"finding", finding.seen->at, finding.seen->at, "finding", finding.anomaly, witness_style});
  return boxes;
}

// Writes the boxes as DOT with fixed coordinates. Graphviz's neato does not move a node whose "pos"
// ends with '!'.
class TextDiagram {
 public:
  explicit TextDiagram(std::vector<Box> boxes) : grid_(lay_out(std::move(boxes))) {}

  std::string run(std::string_view title, std::size_t left_out) {
    text_ =
        "digraph spacetime {\n  layout=neato; splines=false; outputorder=edgesfirst; pad=0.15;\n";
    line("  node [shape=box fontname=\"Helvetica\" fontsize=9];");
    line("  label=\"{}{}\"; labelloc=t; fontname=\"Helvetica\";",
         wrapped(title, title_letters, title_lines),
         left_out == 0
             ? ""
             : fmt::format("\\n({} faults and events in the middle are left out)", left_out));
    for (std::size_t column = 0; column < grid_.columns.size(); ++column) draw_column(column);
    for (std::size_t row = 0; row < grid_.rows.size(); ++row) {
      line("  \"t{}\" [shape=plaintext fontcolor=gray40 label=\"{}\" pos=\"-1.5,{:.2f}!\"];", row,
           checkers::seconds_text(grid_.rows[row]), down(row));
    }
    for (const Box& box : grid_.boxes) draw_box(box);
    return text_ + "}\n";
  }

 private:
  static constexpr double column_width = 2.15;  // inches
  static constexpr double box_width = 2.05;
  static constexpr double row_height = 0.5;
  static constexpr double box_height_min = 0.46;
  static constexpr double line_height = 0.15;  // The height of a label line in a 9-point font.
  // The number of letters that fit on one line of a box's label.
  static constexpr std::size_t letters_a_line = 28;
  // The number of letters on one line of a column heading.
  static constexpr std::size_t head_letters = 22;
  static constexpr std::size_t head_lines = 3;
  static constexpr std::size_t title_letters = 100;
  static constexpr std::size_t title_lines = 8;

  template <class... Args>
  void line(fmt::format_string<Args...> format, Args&&... args) {
    text_ += fmt::format(format, std::forward<Args>(args)...);
    text_ += '\n';
  }

  static double down(std::size_t row) { return -row_height * static_cast<double>(row + 1); }
  static double across(std::size_t column) { return column_width * static_cast<double>(column); }

  void draw_column(std::size_t i) {
    line("  \"lane{}\" [shape=plaintext fontsize=11 label=\"{}\" pos=\"{:.2f},0!\"];", i,
         wrapped(grid_.columns[i], head_letters, head_lines), across(i));
    line("  \"lane{}e\" [shape=point style=invis pos=\"{:.2f},{:.2f}!\"];", i, across(i),
         down(grid_.rows.size()));
    line("  \"lane{}\" -> \"lane{}e\" [color=gray70 arrowsize=0.6];", i, i);
  }

  void draw_box(const Box& box) {
    const double top = down(box.first_row);
    const double bottom = down(box.last_row);
    const double height = top - bottom + box_height_min;
    line("  \"{}\" [label=\"{}\" pos=\"{:.2f},{:.2f}!\" fixedsize=true width={} height={:.2f} {}];",
         box.name,
         wrapped(box.label, letters_a_line, static_cast<std::size_t>(height / line_height)),
         across(box.column), (top + bottom) / 2, box_width, height, box.style);
  }

  const Grid grid_;
  std::string text_;
};

}  // namespace

std::string spacetime_dot(const LogHistory& history, const Finding& finding,
                          std::span<const RunEvent> events, const SceneLimits& limits) {
  const Scene scene = scene_of(history, finding, events, limits);
  return TextDiagram(boxes_of(history, finding, scene))
      .run(finding.anomaly + ": " + finding_text(finding, &history),
           scene.faults_left_out + scene.events_left_out);
}

}  // namespace faultline::reports
