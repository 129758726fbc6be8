#include "reports/html/transcript.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "reports/explanation_text.h"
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

/// Returns the text in an element. A long text shows its beginning, and the rest after a click.
std::string folded(std::string_view tag, std::string_view text) {
  constexpr std::size_t folded_bytes = 200;
  constexpr std::size_t unfolded_bytes_max = 64 << 10;
  if (text.size() <= folded_bytes) return element(tag, text);
  return fmt::format("<details><summary>{}</summary>{}</details>",
                     element(tag, shortened(text, folded_bytes)),
                     element(tag, shortened(text, unfolded_bytes_max)));
}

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
    const std::string text = folded(request.offending ? "b" : "span", request.text);
    requests.push_back(
        {request.end, fmt::format("{}<td>{}</td><td></td>", element("td", request.lane), text)});
  }

  std::vector<TranscriptRow> lines;
  for (const Mark& line : diagram.program->printed)
    lines.push_back({line.at, fmt::format("{}<td></td><td>{}</td>", element("td", line.lane),
                                          folded("samp", line.text))});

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

std::string output_changes_html(const Diagram& diagram) {
  constexpr std::size_t changes_max = 10;
  if (!diagram.program) return {};

  const std::span<const OutputChange> changes = diagram.program->changes;
  std::string html;
  for (const OutputChange& change : changes.first(std::min(changes.size(), changes_max))) {
    html += fmt::format("<tr>{}{}<td>{}</td><td>{}</td></tr>\n", element("td", change.what),
                        element("td", change.output), folded("samp", change.key),
                        folded("samp", change.value));
  }
  if (changes.size() > changes_max)
    html += fmt::format(R"(<tr class="after-gap"><td colspan="4">{} more</td></tr>)",
                        changes.size() - changes_max);
  return html;
}

std::string history_html(const std::optional<RecordHistory>& known) {
  if (!known) return {};

  const RecordHistory& history = *known;
  const auto cell = [](const std::vector<std::string>& steps, std::size_t index) {
    return index < steps.size() ? folded("span", steps[index]) : "";
  };
  std::string html;
  for (std::size_t index = 0; index < std::max(history.baseline.size(), history.run.size());
       ++index) {
    const bool differs = index == history.first_difference;
    const std::string rest = differs ? hidden_difference(history) : "";
    html += fmt::format(
        "<tr><td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>\n", index + 1,
        cell(history.baseline, index),
        cell(history.run, index) + (rest.empty() ? "" : "<div>" + folded("span", rest) + "</div>"),
        differs ? "<mark>first difference</mark>" : "");
  }
  return html;
}

std::string stack_html(const std::optional<StackTrace>& stack) {
  if (!stack) return {};

  std::string own;
  std::string all;
  bool has_others = false;
  for (const StackFrame& frame : stack->frames) {
    if (frame.is_own) own += frame_text(frame) + "\n";
    has_others = has_others || !frame.is_own;
    all += frame_text(frame) + "\n";
  }
  std::string html = element("p", stack->heading);
  if (!own.empty()) html += element("pre", own);
  if (has_others)
    html += "<details><summary>With the frames of libraries</summary>" + element("pre", all) +
            "</details>";
  return html;
}

std::string threads_html(std::span<const StackTrace> threads) {
  std::string html;
  for (const StackTrace& thread : threads) {
    std::string frames;
    for (const StackFrame& frame : thread.frames) frames += frame_text(frame) + "\n";
    html += element("p", thread.heading) + (frames.empty() ? "" : element("pre", frames));
  }
  return html;
}

std::string further_groups_html(std::span<const CauseGroup> groups) {
  std::string html;
  const auto add = [&](const std::string& title, const std::string& content) {
    if (!content.empty()) html += element("h2", title) + content;
  };
  for (std::size_t index = 1; index < groups.size(); ++index) {
    const CauseGroup& group = groups[index];
    html += fmt::format(R"(<section class="card" id="cause-{}">)", index + 1);
    add(fmt::format("Cause {} of {}", index + 1, groups.size()), element("p", group_text(group)));
    add("Setting", stack_html(group.setting));
    add("Stack trace", stack_html(group.stack));
    if (!group.fix.empty()) add("Suggested fix", element("p", group.fix));
    if (group.history)
      add("What the program did with " + group.history->subject,
          R"(<table class="program"><tr><th>step</th><th>in the baseline</th>)"
          "<th>in this run</th><th></th></tr>" +
              history_html(group.history) + "</table>");
    html += "</section>\n";
  }
  return html;
}

}  // namespace faultline::reports
