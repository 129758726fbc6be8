#include "reports/page/page.h"

#include <fmt/format.h>

#include <array>
#include <cctype>

#include "reports/explanation_text.h"
#include "reports/page/assets.h"
#include "reports/page/diagram_json.h"
#include "reports/page/markup.h"
#include "reports/page/picture.h"

namespace faultline::reports {
namespace {

// Of a text that is shown. The embedded summary has all of it.
constexpr std::size_t max_shown_bytes = 60'000;

std::string list_items(std::span<const std::string> items) {
  std::string html;
  for (const std::string& item : items) html += element("li", item);
  return html;
}

std::string facts_html(const Facts& facts) {
  std::string html;
  for (const auto& [name, value] : facts) html += element("dt", name) + element("dd", value) + "\n";
  return html;
}

std::string chain_html(const Explanation& explanation, const Diagram& diagram) {
  constexpr std::array kinds{"fault", "reaction", "violation"};
  const std::optional<Decision>& decided = explanation.decided;
  const Cause* decisive = nullptr;  // the last link of the step in the odds
  for (const Cause& cause : explanation.chain) {
    if (decided && cause.at >= decided->from && cause.at <= decided->until && cause.kind != Cause::Kind::violation)
      decisive = &cause;
  }
  std::string html;
  for (const Cause& cause : explanation.chain) {
    html += fmt::format("<li class=\"{}\">{} <span>{}{}</span></li>\n", kinds.at(static_cast<std::size_t>(cause.kind)),
                        element("time", moment_text(diagram, Time(cause.at))), markup(cause.text),
                        &cause == decisive ? " <mark>decided here</mark>" : "");
  }
  return html;
}

std::string parts_html(const Summary& summary) {
  if (summary.explanation.parts.empty()) return list_items(summary.needs);
  std::string html;
  for (const PartExperiment& part : summary.explanation.parts) {
    const std::string need =
        part.others.empty() ? std::string(need_text(part.need)) : fmt::format("this or {}", fmt::join(part.others, ", "));
    html += fmt::format("<li>{} <small>{}: {} of {} runs fail without it</small></li>\n", markup(part.part), markup(need),
                        part.without.failed, part.without.runs);
  }
  return html;
}

// From `open` up to `close`. Both begin with '<', which no text of a page contains.
Result<std::string_view> part_of_page(std::string_view page, std::string_view open, std::string_view close) {
  const std::size_t begin = page.find(open);
  const std::size_t end = page.find(close, begin);
  if (end == std::string_view::npos)
    return Error(Errc::malformed, "expected a whole report.html, as `faultline run --out` writes it");
  return page.substr(begin, end - begin);
}

std::string url_path(std::string_view path) {
  std::string url;
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    url += std::isalnum(byte) != 0 || c == '/' || c == '-' || c == '.' ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return url;
}

std::string_view tone_of(const Summary& summary) {
  if (summary.verdict != "valid") return "bad";
  return summary.harm.any() ? "harmed" : "good";
}

std::string entry_html(const IndexEntry& entry) {
  const Summary& summary = entry.summary;
  std::string chain;
  for (const Cause& cause : summary.explanation.chain) chain += element("li", cause.text);
  std::string origin = summary.origin + (summary.caveat.empty() ? "" : " " + summary.caveat);
  for (const std::string& mistake : summary.mistakes) origin += " Planted for this run: " + mistake + ".";
  return fmt::format(
      R"(<article class="card"><p class="facts"><b class="verdict {}">{}</b> {} {} {}</p>)"
      R"(<h2><a href="{}/report.html">{}</a></h2><ol>{}</ol><p class="aside">{}</p><pre class="command">{}</pre></article>)",
      tone_of(summary), markup(verdict_text(summary.verdict, summary.harm)), element("code", summary.anomaly),
      element("span", summary.name), summary.seed ? fmt::format("<span>seed {}</span>", *summary.seed) : "",
      url_path(entry.folder), markup(summary.headline), chain, markup(origin), markup(summary.command));
}

}  // namespace

std::string page_html(const Summary& summary, const Diagram& diagram) {
  const std::vector<Cause>& chain = summary.explanation.chain;
  const auto shown = [](std::string_view text) { return markup(shortened(text, max_shown_bytes)); };
  return fill_slots(assets::report_html,
                    {{"name", shown(summary.name)},
                     {"verdict", shown(verdict_text(summary.verdict, summary.harm))},
                     {"tone", std::string(tone_of(summary))},
                     {"anomaly", shown(summary.anomaly)},
                     {"seed", summary.seed ? std::to_string(*summary.seed) : ""},
                     {"headline", shown(summary.headline)},
                     {"sentence", summary.sentence.ends_with(summary.headline) ? "" : shown(summary.sentence)},
                     {"caveat", shown(summary.caveat)},
                     {"chain", chain_html(summary.explanation, diagram)},
                     {"remedy", shown(summary.explanation.remedy)},
                     {"promise", shown(summary.promise)},
                     {"source", shown(summary.source)},
                     {"mistakes", list_items(summary.mistakes)},
                     {"settings", list_items(summary.settings)},
                     {"origin", shown(summary.origin)},
                     {"parts", parts_html(summary)},
                     {"baseline", baseline_text(summary.explanation)},
                     {"scenario", shown(summary.scenario)},
                     {"command", shown(summary.command)},
                     {"picture", picture_svg(diagram, chain)},
                     {"covered", facts_html(summary.covered)},
                     {"details", shown(summary.details)},
                     {"build", shown(summary.build)},
                     {"hash", shown(summary.hash)},
                     {"summary", script_json(summary_json(summary))},
                     {"diagram", diagram_json(diagram, chain)},
                     {"styles", std::string(assets::styles)},
                     {"dygraphs", std::string(assets::dygraphs)},
                     {"script", std::string(assets::script)}});
}

bool is_html(std::string_view text) { return text.starts_with('<'); }

Result<Summary> summary_in(std::string_view page) {
  constexpr std::string_view open = R"(<script type="application/json" id="summary-data">)";
  const std::string_view script = TRY(part_of_page(page, open, "</script>"));
  return read_summary(script.substr(open.size()));
}

Result<std::string> picture_in(std::string_view page) {
  const std::string_view svg = TRY(part_of_page(page, R"(<svg id="picture")", "</svg>"));
  return std::string(svg) + "</svg>\n";
}

std::string index_html(std::string_view title, std::span<const IndexEntry> entries, const Facts& facts) {
  std::string html;
  for (const IndexEntry& entry : entries) html += entry_html(entry) + "\n";
  return fill_slots(assets::index_html, {{"title", markup(title)},
                                         {"count", fmt::format("{} report{}", entries.size(), entries.size() == 1 ? "" : "s")},
                                         {"entries", html},
                                         {"facts", facts_html(facts)},
                                         {"build", markup(assets::build)},
                                         {"styles", std::string(assets::styles)}});
}

}  // namespace faultline::reports
