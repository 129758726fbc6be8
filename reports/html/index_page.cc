// The page of a folder: each cause with the table of its failed runs, the folder's other reports,
// and the statistics of each campaign or hunt. It has no script.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/impact.h"
#include "reports/html/assets.h"
#include "reports/html/markup.h"
#include "reports/html/overview.h"
#include "reports/html/report.h"

namespace faultline::reports {
namespace {

// A browser does not lay out a closed <details>, but searches it. So only the first rows of a cause
// cost time when the page opens.
constexpr std::size_t rows_shown_at_first = 100;
constexpr std::size_t rows_of_closed_table = 500;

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

std::string report_link(std::string_view folder, std::string_view html) {
  return fmt::format(R"(<a href="{}/report.html">{}</a>)", url_path(folder), html);
}

std::string number_with_noun(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string verdict_html(const Overview& overview) {
  const char* passing_tone = overview.warns ? "affected" : "good";
  const std::string_view tone = overview.failed ? "bad" : passing_tone;
  return fmt::format(R"(<b class="verdict {}">{}</b> {})", tone, markup(overview.verdict),
                     element("code", overview.name));
}

// Returns the headline, the causal chain and the command of a report.
std::string report_in_brief(const IndexEntry& entry) {
  const Summary& summary = entry.summary;
  const std::string& headline = summary.headline;
  std::string chain;
  for (const Cause& cause : summary.explanation.chain) chain += element("li", cause.text);
  std::string origin = summary.origin;
  if (!summary.caveat.empty()) origin += " " + summary.caveat;
  for (const std::string& mistake : summary.mistakes)
    origin += " Known bug enabled for this run: " + mistake + ".";
  return fmt::format(R"(<h2>{}</h2><ol>{}</ol><p class="aside">{}</p>{})",
                     report_link(entry.folder, markup(headline.empty() ? entry.folder : headline)),
                     chain, markup(origin),
                     summary.command.empty()
                         ? ""
                         : R"(<pre class="command">)" + markup(summary.command) + "</pre>");
}

std::string report_verdict_html(const IndexEntry& entry) {
  const Summary& summary = entry.summary;
  if (entry.is_old) return R"(<b class="verdict old">old report</b>)";
  return fmt::format(R"(<b class="verdict {}">{}</b>)", tone_of(summary),
                     markup(verdict_text(summary.verdict, summary.impact)));
}

std::string report_facts_html(const IndexEntry& entry) {
  const Summary& summary = entry.summary;
  return fmt::format("{} {} {} {}", report_verdict_html(entry), element("code", summary.anomaly),
                     element("span", summary.name),
                     summary.seed ? fmt::format("<span>seed {}</span>", *summary.seed) : "");
}

std::string report_card(const IndexEntry& entry) {
  return fmt::format("<article class=\"card\"><p class=\"facts\">{}</p>{}</article>\n",
                     report_facts_html(entry), report_in_brief(entry));
}

std::uint64_t failures_in(const FailureGroup& cause) {
  std::uint64_t sum = 0;
  for (const auto& [symptom, count] : cause.failures) sum += count;
  return sum;
}

class IndexPage {
 public:
  IndexPage(std::span<const IndexEntry> entries, std::span<const Overview> overviews)
      : entries_(entries), overviews_(overviews) {
    for (const IndexEntry& entry : entries) by_folder_[entry.folder] = &entry;
    for (const Overview& overview : overviews) {
      own_folders_.insert(overview.folders.begin(), overview.folders.end());
      for (const FailureGroup& cause : overview.causes) {
        causes_.push_back({&overview, &cause});
        linked_folders_.insert(cause.folder);
        for (const FailedRun& run : cause.runs) linked_folders_.insert(run.folder);
      }
    }
    for (const IndexEntry& entry : entries) attach_to_cause(entry);
  }

  std::string headline() const {
    if (overviews_.size() == 1) return overviews_.front().headline;
    const auto old =
        static_cast<std::size_t>(std::ranges::count(entries_, true, &IndexEntry::is_old));
    std::string text = number_with_noun(entries_.size() - old, "report");
    if (overviews_.size() > 1) text = fmt::format("{} campaigns, {}", overviews_.size(), text);

    std::vector<std::string> rules;
    for (const ListedCause& cause : causes_) {
      if (!cause.group->is_expected) rules.push_back(rule_of(*cause.group));
    }
    return rules.empty() ? text : text + ": " + rules_text(rules);
  }

  std::string causes_html() const {
    std::string html = causes_.size() > 1 ? contents_html() : "";
    for (std::size_t i = 0; i < causes_.size(); ++i) html += cause_html(i);
    return html;
  }

  /// Returns the reports that no cause links.
  std::string reports_html() const {
    std::string own;
    std::string others;
    std::string old;
    for (const IndexEntry& entry : entries_) {
      if (linked_folders_.contains(entry.folder)) continue;
      if (entry.is_old) {
        old += fmt::format("<li class=\"facts\">{} {}</li>\n", report_facts_html(entry),
                           report_link(entry.folder, markup(entry.folder)));
      } else {
        const bool is_own = overviews_.empty() || own_folders_.contains(entry.folder);
        (is_own ? own : others) += report_card(entry);
      }
    }

    if (!others.empty())
      own += fmt::format(
          "<section id=\"other-reports\"><h2>Reports of other runs <small>They are in this folder, "
          "but not part of the result above.</small></h2>\n{}</section>\n",
          others);
    if (!old.empty())
      own += fmt::format(
          "<section id=\"old-reports\" class=\"card\"><h2>Old reports <small>They are from earlier "
          "runs, and not part of the result above.</small></h2>\n"
          "<ul class=\"plain\">{}</ul></section>\n",
          old);
    return own;
  }

  // A single campaign is the subject of the whole page. With several campaigns, each gets an
  // expandable line.
  std::string statistics_html() const {
    if (overviews_.size() == 1) return overview_html(overviews_.front());
    std::string html;
    for (const Overview& overview : overviews_)
      html +=
          fmt::format("<details class=\"campaign\"><summary>{} {}</summary>\n{}</details>\n",
                      verdict_html(overview), markup(overview.headline), overview_html(overview));
    return html;
  }

 private:
  struct ListedCause {
    const Overview* overview;
    const FailureGroup* group;
    std::string see_also{};  // Markup.
  };

  const IndexEntry* entry_at(const std::string& folder) const {
    const auto found = by_folder_.find(folder);
    return found == by_folder_.end() ? nullptr : found->second;
  }

  // The overview of an earlier version has no rule.
  std::string rule_of(const FailureGroup& cause) const {
    const IndexEntry* const entry = entry_at(cause.folder);
    return cause.rule.empty() && entry != nullptr ? entry->summary.anomaly : cause.rule;
  }

  // A hunt may have a further report of a cause, from another shard or from before two causes were
  // merged. A general rule, such as the one for unexpected errors, has many symptoms, so its pages
  // match none.
  void attach_to_cause(const IndexEntry& entry) {
    if (entry.is_old || linked_folders_.contains(entry.folder) ||
        own_folders_.contains(entry.folder))
      return;
    const auto cause = std::ranges::find_if(causes_, [&](const ListedCause& one) {
      return one.overview->command.empty() && one.group->symptoms.contains(entry.summary.anomaly);
    });
    if (cause == causes_.end()) return;
    cause->see_also += " See also " + report_link(entry.folder, markup(entry.folder)) + ".";
    linked_folders_.insert(entry.folder);
  }

  std::string link_or_none(const std::string& folder) const {
    return entry_at(folder) == nullptr ? "none" : report_link(folder, "report");
  }

  std::string contents_html() const {
    std::string rows;
    for (std::size_t i = 0; i < causes_.size(); ++i) {
      const FailureGroup& cause = *causes_[i].group;
      rows += fmt::format(
          R"(<tr><th scope="row"><a href="#cause-{0}">{0}</a></th><td>{1}{2}</td>{3}<td>{4}</td><td>{5}</td></tr>)"
          "\n",
          i + 1, markup(rule_of(cause)), cause.is_expected ? " (expected)" : "",
          element("td", causes_[i].overview->name), failures_in(cause), link_or_none(cause.folder));
    }
    return fmt::format(
        R"(<nav class="card" aria-label="Causes"><h2>{} causes</h2><table class="runs"><thead><tr>)"
        R"(<th scope="col">cause</th><th scope="col">rule</th><th scope="col">scenario</th>)"
        R"(<th scope="col">failed runs</th><th scope="col">report</th></tr></thead>)"
        "<tbody>\n{}</tbody></table></nav>\n",
        causes_.size(), rows);
  }

  std::string table_of_runs(const FailureGroup& cause, std::size_t first, std::size_t end) const {
    const std::string shared_link = link_or_none(cause.folder);
    std::string rows;
    for (const FailedRun& run : std::span(cause.runs).subspan(first, end - first)) {
      rows += fmt::format("<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td><td>{}</td></tr>\n",
                          run.seed, markup(run.rule),
                          run.command.empty()
                              ? "not saved"
                              : R"(<code class="command">)" + markup(run.command) + "</code>",
                          run.folder.empty() ? shared_link : link_or_none(run.folder));
    }
    return fmt::format(
        R"(<details{}><summary>Failed runs {} to {} of {}, from seed {}</summary>)"
        R"(<table class="runs"><thead><tr><th scope="col">seed</th><th scope="col">rule</th>)"
        R"(<th scope="col">replay, in the folder of this page</th><th scope="col">report</th>)"
        "</tr></thead><tbody>\n{}</tbody></table></details>\n",
        first == 0 ? " open" : "", first + 1, end, failures_in(cause), cause.runs[first].seed,
        rows);
  }

  std::string runs_html(const FailureGroup& cause) const {
    std::string html;
    for (std::size_t first = 0, end = 0; first < cause.runs.size(); first = end) {
      end = std::min(first + (first == 0 ? rows_shown_at_first : rows_of_closed_table),
                     cause.runs.size());
      html += table_of_runs(cause, first, end);
    }
    if (failures_in(cause) <= cause.runs.size()) return html;
    return html +
           fmt::format(R"(<p class="aside">Counted, but not listed: {}.</p>)",
                       number_with_noun(failures_in(cause) - cause.runs.size(), "failed run"));
  }

  std::string cause_html(std::size_t index) const {
    const ListedCause& listed = causes_[index];
    const FailureGroup& cause = *listed.group;
    const IndexEntry* const entry = entry_at(cause.folder);
    std::string verdict = R"(<b class="verdict bad">failed</b>)";
    if (entry != nullptr) verdict = report_verdict_html(*entry);
    if (cause.is_expected) verdict = R"(<b class="verdict affected">expected</b>)";

    std::vector<std::string> counts;
    for (const auto& [symptom, count] : cause.failures)
      counts.push_back(fmt::format("{} × {}", count, symptom));
    const std::string findings =
        fmt::format("Failures with this cause, by their first finding: {}. All their findings: {}.",
                    fmt::join(counts, ", "), fmt::join(cause.symptoms, ", "));
    return fmt::format(
        R"(<article class="card" id="cause-{}"><p class="facts">{} {} {} {}</p>{})"
        "<p class=\"aside\">{}{}</p>\n{}</article>\n",
        index + 1, verdict, element("code", rule_of(cause)), element("span", listed.overview->name),
        element("span", number_with_noun(failures_in(cause), "failed run")),
        entry != nullptr ? report_in_brief(*entry) : element("h2", rule_of(cause) + ": no report"),
        markup(findings), listed.see_also, runs_html(cause));
  }

  const std::span<const IndexEntry> entries_;
  const std::span<const Overview> overviews_;
  std::map<std::string, const IndexEntry*> by_folder_;
  std::vector<ListedCause> causes_;
  std::set<std::string> own_folders_;     // Of the reports that the campaigns have written.
  std::set<std::string> linked_folders_;  // Of those that the card of a cause links.
};

}  // namespace

std::string index_html(std::string_view title, std::span<const IndexEntry> entries,
                       std::span<const Overview> overviews) {
  const IndexPage page(entries, overviews);
  return fill_slots(assets::index_html,
                    {{"title", markup(title)},
                     {"verdict", overviews.size() == 1 ? verdict_html(overviews.front()) : ""},
                     {"headline", markup(page.headline())},
                     {"entries", page.causes_html() + page.reports_html()},
                     {"campaigns", page.statistics_html()},
                     {"build", markup(assets::build)},
                     {"styles", std::string(assets::styles)}});
}

}  // namespace faultline::reports
