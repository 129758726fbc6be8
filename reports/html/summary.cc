#include "reports/html/summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "checkers/headline.h"
#include "reports/finding.h"
#include "reports/html/summary_outcome.h"
#include "reports/rule_loss.h"

namespace faultline::reports {

Outcome outcome_of_verdict(std::string_view verdict) {
  static constexpr auto known = std::to_array<std::pair<std::string_view, Outcome>>({
      {"valid", Outcome::passed},
      {"valid, with loss", Outcome::passed},
      {"unknown", Outcome::no_verdict},
      {"bound exceeded", Outcome::liveness_violated},
      {"crashed", Outcome::error},
      {"internal error", Outcome::error},
  });
  for (const auto& [word, outcome] : known) {
    if (word == verdict) return outcome;
  }
  for (std::uint8_t i = 0; i <= std::to_underlying(Outcome::passed); ++i) {
    if (words_of(Outcome{i}) == verdict) return Outcome{i};
  }
  return Outcome::failed;
}

void set_outcome(Summary& summary, Outcome outcome, std::string_view word,
                 std::string_view reason) {
  summary.verdict = outcome_of_verdict(word) == outcome ? word : words_of(outcome);
  summary.headline = reason;
  if (reason.empty())
    summary.headline =
        outcome == Outcome::passed ? "every guarantee that was checked held" : summary.verdict;
  summary.headline.front() = static_cast<char>(std::toupper(summary.headline.front()));
}

void set_finding(Summary& summary, const checkers::Finding& finding,
                 const checkers::LogHistory* history) {
  const checkers::Rule& rule = checkers::rule_of(finding.anomaly);
  summary.anomaly = finding.anomaly;
  summary.sentence = finding_text(finding, history);
  summary.promise = rule.promise;
  summary.source = rule.source;
  if (history != nullptr) summary.life = record_life(finding, *history);

  const std::vector<Cause>& chain = summary.explanation.chain;
  constexpr std::size_t max_headline_bytes = 120;
  std::string told = chain.empty() ? "" : chain.back().text;
  // The headline of a program has only the impact, because the chain tells the cause.
  const bool is_of_program = rule.checker == "program" && !finding.headline.empty();
  if (told.size() > max_headline_bytes || (is_of_program && !told.empty())) told = finding.headline;
  summary.headline = !told.empty() && told.size() <= max_headline_bytes
                         ? told
                         : "A guarantee is violated: “" + summary.promise + "”";
}

// A finding about a program or a property has its own words, and one of the harness happens once.
void set_count(Summary& summary, const std::vector<checkers::AnomalyCount>& counts) {
  const std::string_view checker = checkers::rule_of(summary.anomaly).checker;
  const auto count = std::ranges::find(counts, summary.anomaly, &checkers::AnomalyCount::anomaly);
  if (checker != "program" && checker != "harness" && count != counts.end())
    summary.headline = checkers::headline_of(*count);
}

void set_impact(Summary& summary, const checkers::Impact& impact,
                const std::optional<checkers::Impact>& as_found) {
  summary.impact = impact;
  summary.impact_as_found = as_found;
  const checkers::Impact& whole = as_found && as_found->any() ? *as_found : impact;
  const bool is_valid = outcome_of_verdict(summary.verdict) == Outcome::passed;
  if (!whole.any() || (!is_valid && !whole.leads_failure())) return;

  const bool has_rule = !is_valid && !summary.anomaly.empty();
  const auto loss_in = [&](const checkers::Impact& run) {
    return has_rule ? rule_loss_text(summary.anomaly, run) : impact_text(run);
  };
  const std::string all_losses = fmt::format(
      "In the run{}, {}.", whole == impact ? "" : " as it was found", impact_text(whole));
  if (loss_in(whole).empty()) {
    summary.caveat = all_losses;
    return;
  }

  if (summary.sentence.empty() && !is_valid) summary.sentence = summary.headline;
  summary.headline = loss_in(whole);
  summary.headline.front() = static_cast<char>(std::toupper(summary.headline.front()));
  if (whole != impact) {
    summary.caveat = fmt::format(
        "That is the run as it was found. This report shows a smaller run of the same failure, in "
        "which {}.",
        loss_in(impact).empty() ? "no record is lost yet" : loss_in(impact));
  } else if (has_rule && loss_of_rule(summary.anomaly, whole).lost() < whole.lost()) {
    summary.caveat = all_losses;
  } else if (is_valid && impact.acks_all.lost == 0 && impact.acks_1.lost + impact.acks_0.lost > 0) {
    summary.caveat = "No guarantee of the broker is violated: only acks=all guarantees durability.";
  }
}

Facts facts_of(const std::vector<Row>& rows) {
  Facts facts;
  for (const Row& row : rows) facts.emplace_back(row.label, row.text);
  return facts;
}

std::string head_text(const Summary& summary, std::string_view prefix) {
  std::string text;
  const auto row = [&](std::string_view name, std::string value) {
    // Keep the value on one line, because the prefix may be a comment marker.
    std::ranges::replace(value, '\n', ' ');
    if (!value.empty()) text += fmt::format("{}{:<10}{}\n", prefix, name, value);
  };

  row(summary.seed ? "scenario" : "history", summary.name);
  row("origin", summary.origin);
  row("settings", summary.settings.empty() ? "the defaults"
                                           : fmt::to_string(fmt::join(summary.settings, ", ")));
  for (const std::string& mistake : summary.mistakes) row("planted", mistake);
  row("version", summary.build);
  if (summary.seed) row("seed", std::to_string(*summary.seed));
  row("hash", summary.hash);
  row("verdict", verdict_text(summary.verdict, summary.impact) +
                     (summary.anomaly.empty() ? "" : ": " + summary.anomaly));
  if (!summary.replays())
    row("real run", "real processes in real time, so this run does not replay");
  row(summary.replays() ? "replay" : "run again", summary.command);
  return text + "\n";
}

std::string summary_text(const Summary& summary) {
  std::string text = head_text(summary) + summary.headline + "\n" +
                     (summary.caveat.empty() ? "\n" : summary.caveat + "\n\n");
  // The causal chain is printed only for simulated runs. For a history file it would repeat the
  // witness in the details.
  if (summary.seed) {
    for (const Cause& cause : summary.explanation.chain)
      text += fmt::format("{:>14}  {}\n", checkers::seconds_text(Time(cause.at)), cause.text);
  }
  return text + "\n" + summary.details;
}

}  // namespace faultline::reports
