#include "reports/html/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>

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
  std::ranges::sort(instants);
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

std::string url_path(std::string_view path) {
  std::string url;
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    url += std::isalnum(byte) != 0 || c == '/' || c == '-' || c == '.'
               ? std::string(1, c)
               : fmt::format("%{:02X}", byte);
  }
  return url;
}

std::string_view tone_of(const Summary& summary) {
  if (outcome_of_verdict(summary.verdict) != Outcome::passed) return "bad";
  return summary.impact.any() ? "affected" : "good";
}

std::string verdict_html(const Overview& overview) {
  const char* passing_tone = overview.warns ? "affected" : "good";
  const std::string_view tone = overview.failed ? "bad" : passing_tone;
  return fmt::format(R"(<b class="verdict {}">{}</b> {})", tone, markup(overview.verdict),
                     element("code", overview.name));
}

// `more` is the markup for the other failures with the same cause.
std::string entry_html(const IndexEntry& entry, std::string_view more) {
  const Summary& summary = entry.summary;
  std::string chain;
  for (const Cause& cause : summary.explanation.chain) chain += element("li", cause.text);
  std::string origin = summary.origin + (summary.caveat.empty() ? "" : " " + summary.caveat);
  for (const std::string& mistake : summary.mistakes)
    origin += " Known bug enabled for this run: " + mistake + ".";
  return fmt::format(
      R"(<article class="card"><p class="facts"><b class="verdict {}">{}</b> {} {} {}</p>)"
      R"(<h2><a href="{}/report.html">{}</a></h2><ol>{}</ol><p class="aside">{}</p>{}<pre class="command">{}</pre></article>)",
      tone_of(summary), markup(verdict_text(summary.verdict, summary.impact)),
      element("code", summary.anomaly), element("span", summary.name),
      summary.seed ? fmt::format("<span>seed {}</span>", *summary.seed) : "",
      url_path(entry.folder), markup(summary.headline), chain, markup(origin), more,
      markup(summary.command));
}

// Each cause gets one entry. Reports from other shards or earlier hunts that share a symptom with
// the cause become links in that entry.
std::string entries_html(std::span<const IndexEntry> entries, std::span<const Overview> overviews) {
  std::vector<FailureGroup> causes;
  for (const Overview& overview : overviews)
    causes.insert(causes.end(), overview.causes.begin(), overview.causes.end());
  std::erase_if(causes, [&](const auto& cause) {
    return std::ranges::count(entries, cause.folder, &IndexEntry::folder) == 0;
  });

  std::map<std::string, std::string> more;  // The map is keyed by the folder of each cause.
  for (const FailureGroup& cause : causes) {
    std::vector<std::string> counts;
    for (const auto& [symptom, count] : cause.failures)
      counts.push_back(fmt::format("{} × {}", count, symptom));
    more[cause.folder] = markup(fmt::format("Failures with this cause, by their first finding: {}.",
                                            fmt::join(counts, ", ")));
  }

  std::vector<const IndexEntry*> listed;
  for (const IndexEntry& entry : entries) {
    // A general rule, such as the one for unexpected errors, has many symptoms, so its pages are
    // not merged.
    const auto cause = std::ranges::find_if(
        causes, [&](const auto& one) { return one.symptoms.contains(entry.summary.anomaly); });
    if (cause == causes.end() || more.contains(entry.folder)) {
      listed.push_back(&entry);
    } else {
      more[cause->folder] += fmt::format(R"( See also <a href="{}/report.html">{}</a>.)",
                                         url_path(entry.folder), markup(entry.folder));
    }
  }

  std::string html;
  for (const IndexEntry* entry : listed)
    html += entry_html(*entry, more.contains(entry->folder)
                                   ? R"(<p class="aside">)" + more.at(entry->folder) + "</p>"
                                   : "") +
            "\n";
  return html;
}

}  // namespace

std::string render_report(const Summary& summary, const Diagram& diagram) {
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
      {"world", summary.is_real ? "real processes and real time: this run does not replay"
                                : "simulated time, networks and disks"},
      {"repeat", summary.is_real ? "To run the scenario again" : "To replay it"},
      {"replays", summary.is_real || summary.scenario.empty() ? "" : "yes"},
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
  constexpr std::string_view open = R"(<script type="application/json" id="summary-data">)";
  const std::string_view script = TRY(part_of_report(page, open, "</script>"));
  return read_summary(script.substr(open.size()));
}

Result<std::string_view> diagram_json_in(std::string_view page) {
  constexpr std::string_view open = R"(<script type="application/json" id="diagram-data">)";
  return TRY(part_of_report(page, open, "</script>")).substr(open.size());
}

Result<std::string> picture_in(std::string_view page) {
  const std::string_view svg = TRY(part_of_report(page, R"(<svg id="picture")", "</svg>"));
  return std::string(svg) + "</svg>\n";
}

std::string index_html(std::string_view title, std::span<const IndexEntry> entries,
                       std::span<const Overview> overviews) {
  // A single campaign is the subject of the whole page. With several campaigns, each gets an
  // expandable line.
  const bool is_single = overviews.size() == 1;
  std::string campaigns;
  for (const Overview& overview : overviews) {
    campaigns +=
        is_single ? overview_html(overview)
                  : fmt::format(
                        "<details class=\"campaign\"><summary>{} {}</summary>\n{}</details>\n",
                        verdict_html(overview), markup(overview.headline), overview_html(overview));
  }

  std::string headline = fmt::format("{} report{}", entries.size(), entries.size() == 1 ? "" : "s");
  if (overviews.size() > 1) headline = fmt::format("{} campaigns, {}", overviews.size(), headline);
  return fill_slots(assets::index_html,
                    {{"title", markup(title)},
                     {"verdict", is_single ? verdict_html(overviews.front()) : ""},
                     {"headline", markup(is_single ? overviews.front().headline : headline)},
                     {"entries", entries_html(entries, overviews)},
                     {"campaigns", campaigns},
                     {"build", markup(assets::build)},
                     {"styles", std::string(assets::styles)}});
}

}  // namespace faultline::reports
