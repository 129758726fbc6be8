// The bars are plain elements with a width or a height, so that the page needs no script.
#include "reports/html/overview.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "base/sort.h"
#include "checkers/impact.h"
#include "checkers/rules.h"
#include "reports/html/markup.h"
#include "reports/json_fields.h"
#include "reports/text.h"

namespace faultline::reports {

void list_fields(const JsonFields& field, FailedRun& it) {
  field.required()("seed", it.seed)("rule", it.rule)("command", it.command);
  if (field.reading || !it.folder.empty()) field("folder", it.folder);
}

static void list_fields(const JsonFields& field, FailureGroup& it) {
  field.required()("folder", it.folder)("symptoms", it.symptoms)("failures", it.failures);
  field("rule", it.rule)("expected", it.is_expected)("runs", it.runs);
}

static void list_fields(const JsonFields& field, Overview& it) {
  field.required()("name", it.name)("verdict", it.verdict)("headline", it.headline);
  field.required()("failed", it.failed)("warns", it.warns)("conditions", it.conditions);
  field.required()("facts", it.facts)("command", it.command)("own_rules", it.own_rules);
  field.required()("causes", it.causes)("statistics", it.statistics);
  field("folders", it.folders);
}

namespace {

constexpr std::int64_t histogram_bins = 24;

std::string card_html(std::string_view title, std::string_view note, const std::string& body) {
  if (body.empty()) return {};
  return fmt::format("<section class=\"card\"><h2>{} {}</h2>\n{}</section>\n", markup(title),
                     element("small", note), body);
}

std::string runs_text(std::uint64_t runs) {
  return fmt::format("{} run{}", runs, runs == 1 ? "" : "s");
}

std::uint64_t percent_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : (part * 100 + whole - 1) / whole;
}

std::string bar_html(std::string_view label, std::uint64_t count, std::uint64_t most,
                     std::string_view tone) {
  return fmt::format(
      R"(<p class="bar">{}<span class="count">{}</span><span><i class="{}" style="width:{}%"></i></span></p>)",
      element("span", label), count, tone, percent_of(count, most));
}

std::string table_html(std::initializer_list<std::string_view> columns, const std::string& rows) {
  if (rows.empty()) return {};
  std::string head;
  for (const std::string_view column : columns)
    head += fmt::format(R"(<th scope="col">{}</th>)", column);
  return fmt::format(
      "<table class=\"rules\"><thead><tr>{}</tr></thead><tbody>\n{}</tbody></table>\n", head, rows);
}

std::string outcomes_html(const Overview& overview) {
  std::string rows;
  for (const OutcomeCount& outcome : overview.statistics.outcomes) {
    const bool is_valid = outcome.verdict == "valid";
    const bool is_affected = outcome_of_verdict(outcome.verdict) == Outcome::passed;
    const char* problem_tone = is_affected ? "affected" : "bad";
    rows += bar_html(outcome.verdict, outcome.runs, overview.statistics.runs(),
                     is_valid ? "good" : problem_tone);
    if (is_valid || outcome.seeds.empty()) continue;
    rows += fmt::format("<p class=\"aside seeds\">seed{} {}{}</p>\n", outcome.runs == 1 ? "" : "s",
                        fmt::join(outcome.seeds, ", "),
                        outcome.runs > outcome.seeds.size() ? ", …" : "");
  }
  if (rows.empty() || overview.command.empty()) return rows;
  return rows + R"(<pre class="command">)" + markup(overview.command) + "</pre>";
}

std::string faults_html(const Statistics& statistics) {
  std::vector<std::pair<std::string, std::uint64_t>> faults(statistics.faults.begin(),
                                                            statistics.faults.end());
  sort_range(faults, {},
             // Most frequent first.
             [](const auto& fault) { return std::pair(~fault.second, fault.first); });
  std::string rows;
  for (const auto& [kind, count] : faults)
    rows += bar_html(kind, count, faults.front().second, "fault") + "\n";
  return rows.empty() ? R"(<p class="aside">No fault was injected.</p>)"
                      : R"(<div class="faults">)" + rows + "</div>";
}

// The axis goes from zero to the worst value.
std::string histogram_html(const Distribution& distribution) {
  const std::int64_t width = distribution.runs.rbegin()->first / histogram_bins + 1;
  const std::int64_t bins = distribution.runs.rbegin()->first / width + 1;
  std::vector<std::uint64_t> runs(static_cast<std::size_t>(bins));
  for (const auto& [value, count] : distribution.runs)
    runs[static_cast<std::size_t>(value / width)] += count;

  const std::uint64_t most = std::ranges::max(runs);
  std::string bars;
  for (std::int64_t bin = 0; bin < bins; ++bin) {
    const std::uint64_t count = runs[static_cast<std::size_t>(bin)];
    bars += fmt::format(R"(<i style="height:{}%" title="from {}: {}"></i>)",
                        percent_of(count, most), distribution.text(bin * width), runs_text(count));
  }

  return fmt::format(
      R"(<figure>{}<div class="histogram">{}</div><p class="axis"><span>0</span>{}</p>{}</figure>)",
      element("h3", distribution.label), bars,
      element("span", distribution.text(distribution.worst)),
      element("figcaption", distribution.summary()));
}

std::string distributions_html(const Statistics& statistics) {
  std::string metrics;
  std::vector<std::string> absent;
  for (const Distribution& distribution : statistics.distributions) {
    if (distribution.worst > 0) metrics += histogram_html(distribution) + "\n";
    if (distribution.worst == 0) absent.push_back(distribution.label);
  }
  const std::string note =
      absent.empty() ? "" : fmt::format("Zero in every run: {}.", fmt::join(absent, ", "));
  if (metrics.empty() && note.empty()) return {};
  return fmt::format(R"(<div class="histograms">{}</div><p class="aside">{}</p>)", metrics,
                     markup(note));
}

std::string_view promise_of(const std::string& rule) {
  const checkers::Rule* known = checkers::find_rule(rule);
  return known == nullptr ? std::string_view() : known->promise;
}

std::string rules_html(const std::vector<std::string>& rules) {
  std::string html;
  for (const std::string& rule : rules)
    html += fmt::format(R"(<li title="{}">{}</li>)", markup(promise_of(rule)), markup(rule));
  return html.empty() ? "" : R"(<ul class="settings">)" + html + "</ul>";
}

std::string counted_row(const std::string& count, std::string_view what,
                        const std::optional<std::string>& rules = std::nullopt) {
  return fmt::format("<tr><td class=\"count\">{}</td>{}{}</tr>\n", count, element("td", what),
                     rules ? "<td>" + *rules + "</td>" : "");
}

std::string anomalies_html(const std::map<std::string, std::uint64_t>& runs) {
  std::vector<std::pair<std::string, std::uint64_t>> rules(runs.begin(), runs.end());
  sort_range(rules, {}, [](const auto& rule) { return checkers::rank_of(rule.first); });
  std::string rows;
  for (const auto& [rule, count] : rules)
    rows += counted_row(runs_text(count), rule, markup(promise_of(rule)));
  return table_html({"in", "rule", "guarantee"}, rows);
}

// Each rule is in one of the cards: broken, tolerated, held, never exercised, or not counted.
std::string rule_cards(const Overview& overview) {
  const Statistics& statistics = overview.statistics;
  std::vector<checkers::Examined> sets = statistics.examined;
  // The highest count comes first.
  sort_range(sets, {}, [](const auto& set) { return std::pair(~set.count, set.noun); });

  std::set<std::string> counted;
  std::set<std::string> held;
  std::set<std::string> idle;
  std::string held_rows;
  std::string idle_rows;
  std::string skipped_rows;
  for (checkers::Examined& set : sets) {
    if (set.rules.empty()) skipped_rows += counted_row(std::to_string(set.count), set.noun);
    counted.insert(set.rules.begin(), set.rules.end());
    std::erase_if(set.rules, [&](const std::string& rule) {
      return statistics.broken.contains(rule) || statistics.tolerated.contains(rule) ||
             (set.count == 0 && held.contains(rule));
    });
    if (set.rules.empty()) continue;
    (set.count > 0 ? held : idle).insert(set.rules.begin(), set.rules.end());
    (set.count > 0 ? held_rows : idle_rows) +=
        counted_row(std::to_string(set.count), set.noun, rules_html(set.rules));
  }

  std::vector<std::string> uncounted = overview.own_rules;
  std::erase_if(uncounted, [&](const std::string& rule) {
    return counted.contains(rule) || statistics.broken.contains(rule);
  });

  return card_html("Rules that were broken", "", anomalies_html(statistics.broken)) +
         card_html("Anomalies that the scenario tolerates", "",
                   anomalies_html(statistics.tolerated)) +
         card_html(fmt::format("Rules that held: {}", held.size()),
                   "with what they were applied to, in all runs together",
                   table_html({"count", "applied to", "rules"}, held_rows)) +
         card_html(fmt::format("Rules that were never exercised: {}", idle.size()),
                   "these runs say nothing about them",
                   table_html({"count", "applied to", "rules"}, idle_rows)) +
         card_html("What the rules skipped", "in all runs together",
                   table_html({"count", "skipped"}, skipped_rows)) +
         card_html("Rules without a count",
                   "no run broke them, and their checkers do not count what they examine",
                   rules_html(uncounted));
}

std::string facts_card(std::string_view title, const Facts& facts) {
  return card_html(title, "", facts.empty() ? "" : "<dl>" + facts_html(facts) + "</dl>");
}

}  // namespace

bool has_forbidden_loss(const Statistics& statistics) {
  return std::ranges::any_of(statistics.broken,
                             [](const auto& rule) { return checkers::is_loss(rule.first); });
}

std::string rules_text(const std::vector<std::string>& rules) {
  std::vector<std::string> different;
  for (const std::string& rule : rules) {
    if (!std::ranges::contains(different, rule)) different.push_back(rule);
  }
  return first_names(different, 3);
}

std::string overview_json(const Overview& overview) {
  const nlohmann::json json = to_json_value(overview);  // This type sorts the keys.
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<Overview> read_overview(std::string_view json) {
  try {
    return from_json_line<Overview>(json);
  } catch (const nlohmann::json::exception& error) {
    return Error(Errc::malformed, error.what());
  }
}

std::string overview_html(const Overview& overview) {
  const Statistics& statistics = overview.statistics;
  return facts_card("Conditions", overview.conditions) +
         card_html("Outcomes", runs_text(statistics.runs()), outcomes_html(overview)) +
         card_html("Faults", "in all runs together", faults_html(statistics)) +
         card_html("What the clients experienced", "each run gives one value",
                   distributions_html(statistics)) +
         rule_cards(overview) + facts_card("What the runs covered", overview.facts);
}

}  // namespace faultline::reports
