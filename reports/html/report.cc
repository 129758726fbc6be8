#include "reports/html/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/sort.h"
#include "reports/explanation_text.h"
#include "reports/html/assets.h"
#include "reports/html/details/trails_json.h"
#include "reports/html/diagram_json.h"
#include "reports/html/markup.h"
#include "reports/html/matrix_table.h"
#include "reports/html/picture.h"
#include "reports/html/sequence_diagram.h"
#include "reports/html/transcript.h"

namespace faultline::reports {
namespace {

// The size limit for a displayed text. The embedded summary has the full text.
constexpr std::size_t max_shown_bytes = 60'000;
// The trails of records get the room that the rest of a report leaves, up to their own limit.
constexpr std::size_t max_report_bytes = 4'800'000;
constexpr std::size_t max_trails_bytes = 2'000'000;
constexpr std::string_view summary_tag = R"(<script type="application/json" id="summary-data">)";
constexpr std::string_view old_report_tag =
    R"(<p id="old-report" class="card" style="margin-top:12px">)";

std::string list_items(std::span<const std::string> items) {
  std::string html;
  for (const std::string& item : items) html += element("li", item);
  return html;
}

/// The last link of a program's chain repeats the headline before its cause. Returns only the
/// cause.
std::string_view link_text(const Cause& cause, const Summary& summary, const Diagram& diagram) {
  const std::string prefix = summary.headline + ": ";
  const bool repeats = diagram.program && cause.text.starts_with(prefix);
  return std::string_view(cause.text).substr(repeats ? prefix.size() : 0);
}

std::string chain_html(const Summary& summary, const Diagram& diagram) {
  const Explanation& explanation = summary.explanation;
  constexpr std::array kinds{"fault", "reaction", "violation"};
  const std::optional<Decision>& decided = explanation.decided;
  // Find the last link of the chain within the interval where the failure became likely.
  const Cause* decisive = nullptr;
  for (const Cause& cause : explanation.chain) {
    if (decided && cause.at >= decided->from && cause.at <= decided->until &&
        cause.kind != Cause::Kind::violation)
      decisive = &cause;
  }

  std::string html;
  for (const Cause& cause : explanation.chain) {
    html += fmt::format("<li class=\"{}\">{} <span>{}{}</span></li>\n",
                        kinds.at(static_cast<std::size_t>(cause.kind)),
                        element("time", moment_text(diagram, Time(cause.at))),
                        markup(link_text(cause, summary, diagram)),
                        &cause == decisive ? " <mark>decided here</mark>" : "");
  }
  return html;
}

std::string parts_html(const Summary& summary) {
  if (summary.explanation.parts.empty()) return list_items(summary.needs);
  std::string html;
  for (const PartExperiment& part : summary.explanation.parts) {
    const std::string need = part.others.empty()
                                 ? std::string(need_text(part.need))
                                 : fmt::format("this or {}", fmt::join(part.others, ", "));
    html += fmt::format("<li>{} <small>{}: {} of {} runs fail without it</small></li>\n",
                        markup(part.part), markup(need), part.without.failed, part.without.runs);
  }
  return html;
}

// The bars show the order of the instants and not their distance, because a hold of a millisecond
// may follow one of a minute.
std::string life_html(const RecordLife& life) {
  std::vector<Duration> instants;
  for (const LifeStep& step : life.steps) instants.insert(instants.end(), {step.from, step.until});
  sort_range(instants);
  instants.erase(std::unique(instants.begin(), instants.end()), instants.end());
  const auto percent = [&](Duration at) {
    return 100 * (std::ranges::lower_bound(instants, at) - instants.begin()) / std::ssize(instants);
  };

  std::string html;
  for (const LifeStep& step : life.steps) {
    html +=
        fmt::format(R"(<tr{}>{}{}{}{}<td><i style="margin-left:{}%;width:{}%"></i></td></tr>)",
                    step.is_offending ? R"( class="wrong")" : "",
                    element("td", checkers::seconds_text(Time(step.from))), element("td", step.who),
                    element("td", step.what), element("td", step.ending), percent(step.from),
                    percent(step.until) - percent(step.from));
  }
  return html;
}

// Returns the text from `open` up to `close`. The markers cannot occur in the page's content,
// because they begin with '<', which is always escaped there.
Result<std::string_view> part_of_report(std::string_view page, std::string_view open,
                                        std::string_view close) {
  const std::size_t begin = page.find(open);
  const std::size_t end = page.find(close, begin);
  if (end == std::string_view::npos)
    return Error(Errc::malformed,
                 "expected a whole report.html, as `faultline run --out` writes it");
  return page.substr(begin, end - begin);
}

}  // namespace

std::string_view tone_of(const Summary& summary) {
  if (outcome_of_verdict(summary.verdict) != Outcome::passed) return "bad";
  return summary.impact.any() ? "affected" : "good";
}

std::string render_report(const Summary& summary, const Diagram& diagram,
                          std::string_view history_json) {
  const std::vector<Cause>& chain = summary.explanation.chain;
  const auto shown = [](std::string_view text) { return markup(shortened(text, max_shown_bytes)); };
  const std::vector<CauseGroup>& groups = summary.explanation.groups;
  const bool is_sentence_redundant =
      summary.sentence.ends_with(summary.headline) ||
      (diagram.program && !chain.empty() && chain.back().text == summary.sentence);
  Slots slots{
      {"name", shown(summary.name)},
      {"verdict", shown(verdict_text(summary.verdict, summary.impact))},
      {"tone", std::string(tone_of(summary))},
      {"anomaly", shown(summary.anomaly)},
      {"seed", summary.seed ? std::to_string(*summary.seed) : ""},
      {"world", summary.replays() ? "simulated time, networks and disks"
                                  : "real processes and real time: this run does not replay"},
      {"repeat", summary.replays() ? "To replay it" : "To run the scenario again"},
      {"replays", summary.replays() && !summary.scenario.empty() ? "yes" : ""},
      {"own_scenario", summary.in_real_time ? std::string(own_scenario_name) : ""},
      {"packed", script_json(history_json)},
      {"headline", shown(summary.headline)},
      {"sentence", is_sentence_redundant ? "" : shown(summary.sentence)},
      {"caveat", shown(summary.caveat)},
      {"chain", chain_html(summary, diagram)},
      {"fix", shown(summary.explanation.fix)},
      {"guarantee", shown(summary.promise)},
      {"source", shown(summary.source)},
      {"mistakes", list_items(summary.mistakes)},
      {"settings", list_items(summary.settings)},
      {"origin", shown(summary.origin)},
      {"parts", parts_html(summary)},
      {"baseline", baseline_text(summary.explanation)},
      {"scenario", shown(summary.scenario)},
      {"command", shown(summary.command)},
      {"subject", summary.explanation.history ? shown(summary.explanation.history->subject) : ""},
      {"history", history_html(summary.explanation.history)},
      {"record", summary.life ? shown(summary.life->subject) : ""},
      {"life", summary.life ? life_html(*summary.life) : ""},
      {"causes", std::to_string(groups.size())},
      {"cause", groups.size() > 1 ? shown(group_text(groups.front())) : ""},
      {"further", further_groups_html(groups)},
      {"sequences", sequences_html(summary.explanation.sequences)},
      {"stack", stack_html(summary.explanation.stack)},
      {"threads", threads_html(summary.explanation.threads)},
      {"setting", stack_html(summary.explanation.setting)},
      {"changes", output_changes_html(diagram)},
      {"transcript", transcript_html(diagram, chain)},
      {"picture", picture_svg(diagram, chain)},
      {"service", facts_html(summary.service)},
      {"covered", facts_html(summary.covered)},
      {"matrix", matrix_html(summary.matrix)},
      {"tested", fmt::format("{} of {}", summary.matrix.tested(), summary.matrix.cells())},
      {"details", shown(summary.details)},
      {"build", shown(summary.build)},
      {"hash", shown(summary.hash)},
      {"summary", script_json(summary_json(summary))},
      {"diagram", diagram_json(diagram, chain)},
      {"styles", std::string(assets::styles)},
      {"dygraphs", std::string(assets::dygraphs)},
      {"script", std::string(assets::script)},
      {"records", ""}};

  const std::size_t used =
      std::min(fill_slots(assets::report_html, slots).size(), max_report_bytes);
  slots["records"] =
      trails_json(diagram, chain, std::min(max_report_bytes - used, max_trails_bytes));
  return fill_slots(assets::report_html, slots);
}

bool is_html(std::string_view text) { return text.starts_with('<'); }

Result<Summary> summary_in(std::string_view page) {
  const std::string_view script = TRY(part_of_report(page, summary_tag, "</script>"));
  return read_summary(script.substr(summary_tag.size()));
}

Result<std::string_view> diagram_json_in(std::string_view page) {
  constexpr std::string_view open = R"(<script type="application/json" id="diagram-data">)";
  return TRY(part_of_report(page, open, "</script>")).substr(open.size());
}

Result<std::string_view> history_json_in(std::string_view page) {
  constexpr std::string_view open = R"(<script type="application/json" id="history-data">)";
  return TRY(part_of_report(page, open, "</script>")).substr(open.size());
}

Result<std::string> picture_in(std::string_view page) {
  const std::string_view svg = TRY(part_of_report(page, R"(<svg id="picture")", "</svg>"));
  return std::string(svg) + "</svg>\n";
}

Result<std::string> with_command(std::string page, const std::string& command) {
  Summary summary = TRY(summary_in(page));
  if (summary.command == command) return page;
  const std::string shown = ">" + markup(summary.command) + "<";
  if (const std::size_t at = page.find(shown); at != std::string::npos)
    page.replace(at, shown.size(), ">" + markup(command) + "<");

  summary.command = command;
  const std::string_view stored = TRY(part_of_report(page, summary_tag, "</script>"));
  return page.replace(static_cast<std::size_t>(stored.data() - page.data()), stored.size(),
                      std::string(summary_tag) + script_json(summary_json(summary)));
}

bool is_marked_as_old(std::string_view page) { return page.contains(old_report_tag); }

std::string marked_as_old(std::string page) {
  const std::size_t headline = page.find("<h1");
  if (headline == std::string::npos || is_marked_as_old(page)) return page;
  return page.insert(headline,
                     std::string(old_report_tag) +
                         "<b>This report is old.</b> A later run has written its "
                         "results into the same folder, and this is not one of them.</p>");
}

}  // namespace faultline::reports
