#include "harness/campaign/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "checkers/headline.h"
#include "harness/campaign/run_outcome.h"
#include "harness/campaign/tested_rows.h"
#include "harness/faults/words.h"
#include "harness/scenario/sampling.h"
#include "reports/impact_json.h"

namespace faultline::harness {
namespace {

struct Total {
  std::string anomaly;
  std::uint64_t count = 0;
  std::vector<std::uint64_t> seeds;
  bool failure = false;
};

// The totals are keyed by rank, so that causes come before their consequences.
std::map<std::size_t, Total> totals_of(const std::map<std::uint64_t, SeedReport>& reports) {
  std::map<std::size_t, Total> totals;
  for (const auto& [seed, report] : reports) {
    for (const checkers::AnomalyCount& count : report.counts) {
      Total& total = totals[checkers::rank_of(count.anomaly)];
      total.anomaly = count.anomaly;
      total.count += count.count;
      total.seeds.push_back(seed);
      total.failure = total.failure || count.failure;
    }
  }
  return totals;
}

// Lists the anomalies, failures first, each with the first few seeds in which it occurred. `--json`
// lists all seeds.
std::string anomalies_text(const std::map<std::uint64_t, SeedReport>& reports) {
  constexpr std::size_t shown = 3;
  std::vector<std::string> failures;
  std::vector<std::string> tolerated;
  for (auto& [rank, total] : totals_of(reports)) {
    std::string text =
        fmt::format("{} {}{}", total.count, total.anomaly, total.failure ? "" : " (tolerated)");
    if (const std::size_t seeds = total.seeds.size(); reports.size() > 1) {
      total.seeds.resize(std::min(seeds, shown));
      text += fmt::format(" in {} ({}{})", counted(static_cast<std::int64_t>(seeds), "seed"),
                          fmt::join(total.seeds, " "), seeds > shown ? " ..." : "");
    }
    (total.failure ? failures : tolerated).push_back(std::move(text));
  }

  failures.insert(failures.end(), tolerated.begin(), tolerated.end());
  return fmt::format("{}", fmt::join(failures, ", "));
}

std::string counts_text(const std::map<std::string, std::uint64_t>& counts) {
  std::string text;
  for (const auto& [name, count] : counts)
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, name);
  return text.empty() ? "nothing" : text;
}

// Lists the broken rules that only the simulator can check, because they look into the servers.
std::string inner_rules_text(const std::map<std::uint64_t, SeedReport>& seeds) {
  std::set<std::string> names;
  for (const auto& [seed, report] : seeds) {
    for (const checkers::AnomalyCount& count : report.counts) {
      if (count.failure && !count.is_in_history &&
          is_about_inner_state(checkers::rule_of(count.anomaly)))
        names.insert(count.anomaly);
    }
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

void Campaign::add(SeedReport report) {
  if (failure_of(report)) ++violations_;
  effective_faults_ += report.effective_faults;
  has_chaos_ = has_chaos_ || report.has_chaos;
  statistics_ += statistics_of(report, report.seed);
  omissions_.add(report.omissions);
  report.examined = {};  // Only the sums are kept, because a campaign may have a million seeds.
  reports_.emplace(report.seed, std::move(report));
}

// Returns whether the scenario allows every failure in `report`, either as its expected finding or
// as a companion of that finding.
bool Campaign::as_expected(const SeedReport& report) const {
  return std::ranges::all_of(report.counts, [&](const checkers::AnomalyCount& count) {
    return !count.failure || scenario_.expect.names(count.anomaly);
  });
}

// Returns the outcome of a seed that has an unexpected finding.
std::optional<reports::Outcome> Campaign::failure_of(const SeedReport& report) const {
  if (!report.crash.empty()) return reports::Outcome::error;
  if (!report.divergence.empty()) return reports::Outcome::not_deterministic;
  if (as_expected(report)) return std::nullopt;
  // A valid run has no failure to count.
  if (report.outcome == SeedReport::Outcome::valid) return reports::Outcome::error;
  return reported_outcome(report.outcome);
}

std::uint64_t Campaign::found() const {
  std::uint64_t found = 0;
  for (const auto& [seed, report] : reports_)
    found += report.failed(scenario_.expect.finding) ? 1 : 0;
  return found;
}

/// Returns the minimum number of seeds that must produce the scenario's expected finding.
std::uint64_t Campaign::must_be_found() const {
  if (scenario_.expect.finding.empty()) return 0;
  if (!scenario_.expect.share) return 1;
  const Ratio share = *scenario_.expect.share;
  return std::max<std::uint64_t>(1, reports_.size() * share.numerator / share.denominator);
}

bool Campaign::found_enough() const {
  return scenario_.expect.finding.empty() || found() >= must_be_found();
}

// One seed may miss a fault or an action by chance, but if all do, the scenario has not tested what
// it says. A saved failure needs each of its faults.
bool Campaign::is_untested() const {
  if (violations_ > 0 || seeds_left_ > 0 || !scenario_.expect.finding.empty()) return false;
  const bool has_missed = !omissions_.in_all_seeds().empty() || lacks_chaos();
  return has_missed && (scenario_.retarget_from || !tolerates_omissions(scenario_));
}

std::string Campaign::untested_text() const {
  if (omissions_.in_all_seeds().empty())
    return fmt::format("{} in {}", missing_chaos_text(), seeds_text(size()));
  return (scenario_.retarget_from ? "the saved failure cannot be tested any more: " : "") +
         omissions_.summary();
}

// Random faults are left to chance, so they are missed only if none at all has had an effect.
bool Campaign::lacks_chaos() const { return has_chaos_ && effective_faults_ == 0; }

// The text is empty unless the scenario has random faults, and no fault has had an effect.
std::string Campaign::missing_chaos_text() const {
  if (scenario_.chaos.families.empty() || effective_faults_ > 0) return {};
  return statistics_.faults.empty() ? "no fault was injected" : "no fault had an effect";
}

std::vector<std::string> Campaign::warnings() const {
  std::vector<std::string> texts = omissions_.texts();
  if (const std::string missing = missing_chaos_text(); !missing.empty())
    texts.insert(texts.begin(), missing);
  return texts;
}

bool Campaign::has_unexpected_violation() const {
  return std::ranges::any_of(reports_, [&](const auto& entry) {
    return entry.second.has_violation() && !as_expected(entry.second);
  });
}

// Returns the first seed with the worst unexpected finding, or nullptr.
const SeedReport* Campaign::worst_seed() const {
  const SeedReport* worst = nullptr;
  std::optional<reports::Outcome> worst_failure;
  for (const auto& [seed, report] : reports_) {
    const std::optional<reports::Outcome> own = failure_of(report);
    if (!own || (worst_failure && *worst_failure <= *own)) continue;
    worst_failure = own;
    worst = &report;
  }
  return worst;
}

const SeedReport* Campaign::seed_to_show() const {
  if (const SeedReport* worst = worst_seed()) return worst;
  for (const auto& [seed, report] : reports_) {
    if (report.failed(scenario_.expect.finding)) return &report;
  }
  for (const auto& [seed, report] : reports_) {
    if (report.impact.any()) return &report;
  }
  return nullptr;
}

checkers::Impact Campaign::impact() const {
  checkers::Impact sum;
  for (const auto& [seed, report] : reports_) sum += report.impact;
  return sum;
}

std::string Campaign::headline() const {
  const auto affected =
      std::ranges::count_if(reports_, [](const auto& entry) { return entry.second.impact.any(); });
  if (affected == 0) return {};
  return impact_text(impact()) +
         (size() == 1 ? "" : fmt::format(", in {} of {}", affected, seeds_text(size())));
}

std::string Campaign::seeds_text(std::uint64_t count) {
  return counted(static_cast<std::int64_t>(count), "seed");
}

std::string Campaign::interruption_text() const {
  constexpr std::size_t shown = 20;
  std::vector<std::uint64_t> failing;
  for (const auto& [seed, report] : reports_) {
    if (failure_of(report) && failing.size() < shown) failing.push_back(seed);
  }
  std::string text = fmt::format("after {} of {}", size(), seeds_text(size() + seeds_left_));
  if (failing.empty()) return text;
  return fmt::format("{}; failing seeds: {}{}", text, fmt::join(failing, " "),
                     violations_ > shown ? " ..." : "");
}

std::string Campaign::expectation_text(reports::Outcome outcome) const {
  const std::string& finding = scenario_.expect.finding;
  if (violations_ > 0)
    return fmt::format("NOT as expected: {} of {}", violations_, seeds_text(reports_.size()));
  if (outcome == reports::Outcome::no_verdict && unchecked_seed() != nullptr)
    return "NOT as expected: no verdict on the clients";
  if (is_untested()) return fmt::format("NOT as expected: {}", untested_text());

  const std::string so_far = seeds_left_ > 0 ? "so far " : "";
  if (reports_.empty()) return "no seed has ended";
  if (finding.empty()) return so_far + "as expected: " + verdict_text("valid", impact());
  const std::string metrics =
      fmt::format("{} found in {} of {}", finding, found(), seeds_text(reports_.size()));
  if (found_enough()) return so_far + "as expected: " + metrics;
  if (seeds_left_ > 0) return so_far + metrics;
  return fmt::format("NOT as expected: {}, at least {} expected", metrics, must_be_found());
}

std::string Campaign::time_text(double wall_seconds) const {
  if (scenario_.real) return fmt::format("{:.1f} s of real time", wall_seconds);
  double simulated = 0;
  for (const auto& [seed, report] : reports_)
    simulated += static_cast<double>(report.simulated_ns) * 1e-9;
  const double seconds = std::max(wall_seconds, 1e-3);
  return fmt::format("simulated {:.0f} s in {:.1f} s, {:.0f} times real time; {:.1f} seeds/s",
                     simulated, wall_seconds, simulated / seconds,
                     static_cast<double>(reports_.size()) / seconds);
}

// Returns the service metrics and selects those for the brief output. After a failure none are
// selected, because its explanation needs the whole screen. If a campaign of several seeds has a
// tolerated loss, only the outage rows are selected.
std::vector<reports::Row> Campaign::service_rows() const {
  const bool is_single = size() == 1 && reports_.begin()->second.service;
  std::vector<reports::Row> rows = is_single
                                       ? reports::service_rows(*reports_.begin()->second.service)
                                       : reports::distribution_rows(statistics_);
  std::size_t room = 0;
  if (violations_ == 0 && statistics_.broken.empty())
    room = is_single || !impact().any() ? rows.size() : 2;
  for (std::size_t i = 0; i < rows.size(); ++i)
    rows[i].brief = i < room && rows[i].label != reports::reader_label;
  return rows;
}

std::vector<reports::Row> Campaign::rows(double wall_seconds) const {
  std::map<std::string, std::uint64_t> verdicts;
  std::map<std::string, std::uint64_t> faults;
  for (const auto& [seed, report] : reports_) {
    ++verdicts[verdict_word(report)];
    for (const harness::FaultCount& fault : report.faults) faults[fault.kind] += fault.count;
  }

  std::string name = scenario_.name;
  if (!scenario_.bugs.empty())
    name += fmt::format(", with the bug {}", fmt::join(scenario_.bugs, " and "));
  std::vector<reports::Row> rows{{"scenario", name, true}};
  if (seeds_left_ > 0) rows.push_back({"interrupted", interruption_text(), true});
  rows.push_back({"seeds", counts_text(verdicts), verdicts.size() > 1});
  // A run without a failure has room to say in words what it has counted.
  const bool has_failure = violations_ > 0 || !statistics_.broken.empty();
  if (const std::string anomalies = anomalies_text(reports_); !anomalies.empty())
    rows.push_back({"found", anomalies, has_failure || impact().any()});
  for (const auto& [rank, total] : totals_of(reports_)) {
    if (total.failure || checkers::is_loss(total.anomaly)) continue;
    rows.push_back({"tolerated", checkers::headline_of({total.anomaly, false, total.count}),
                    !has_failure && !impact().any()});
  }
  if (const std::string inner = inner_rules_text(reports_); !inner.empty())
    rows.push_back({"inner state", "seen inside the servers, not in the history: " + inner, true});

  std::ranges::move(tested_rows(reports_), std::back_inserter(rows));
  rows.push_back({"injected", counts_text(statistics_.faults), true});
  for (reports::Row& row : omissions_.rows()) {
    row.brief = row.brief && seed_to_show() == nullptr;
    rows.push_back(std::move(row));
  }
  rows.push_back({"effects", counts_text(faults)});
  std::ranges::move(service_rows(), std::back_inserter(rows));
  rows.push_back({"time", time_text(wall_seconds), seed_to_show() == nullptr || size() > 1});
  return rows;
}

nlohmann::ordered_json Campaign::json(const reports::Conclusion& concluded,
                                      double wall_seconds) const {
  nlohmann::ordered_json json{{"scenario", scenario_.name},
                              {"bugs", scenario_.bugs},
                              {"real", scenario_.real.has_value()},
                              {"conclusion", reports::conclusion_json(concluded)},
                              {"as_expected", concluded.outcome() == reports::Outcome::passed},
                              {"exit_code", static_cast<int>(concluded.exit_code())},
                              {"violated", has_unexpected_violation()},
                              {"warnings", warnings()},
                              {"expectation", expectation_text(concluded.verdict())},
                              {"headline", headline()},
                              {"impact", impact()},
                              {"seeds_not_run", seeds_left_},
                              {"wall_seconds", wall_seconds},
                              {"seeds", nlohmann::ordered_json::array()}};
  for (const reports::Row& row : scenario_.system->reporting().conditions(scenario_))
    json["conditions"][row.label] = row.text;
  for (const auto& [seed, report] : reports_) json["seeds"].push_back(public_json(report));
  return json;
}

reports::Overview Campaign::overview(
    const reports::Conclusion& concluded, double wall_seconds,
    const std::function<std::string(const std::string&)>& command) const {
  const reports::Outcome outcome = concluded.verdict();
  const auto [word, metrics] = verdict(outcome);
  std::vector<reports::Row> facts = tested_rows(reports_);
  if (seeds_left_ > 0) facts.insert(facts.begin(), {"interrupted", interruption_text()});
  facts.push_back({"time", time_text(wall_seconds)});

  reports::Overview overview{
      .name = scenario_.name,
      .verdict = word,
      .headline = metrics,
      .failed = reports::is_failure(outcome),
      .warns = outcome == reports::Outcome::interrupted || seed_to_show() != nullptr,
      .conditions = reports::facts_of(scenario_.system->reporting().conditions(scenario_)),
      .facts = reports::facts_of(facts),
      .command = command("SEED"),
      .causes = causes(command),
      .statistics = statistics_};

  std::vector<std::string> rules;
  std::size_t failed_seeds = 0;
  for (const reports::FailureGroup& cause : overview.causes) {
    if (cause.is_expected) continue;
    rules.push_back(cause.rule);
    failed_seeds += cause.runs.size();
  }
  // The terminal's first line is about the worst rule, and begins with any loss. Here all causes
  // count, and a loss that the scenario tolerates does not stand for the failure.
  const bool is_loss_forbidden = reports::has_forbidden_loss(statistics_);
  if (violations_ > 0 && (rules.size() > 1 || (impact().any() && !is_loss_forbidden))) {
    overview.headline =
        fmt::format("{} in {} of {}", reports::rules_text(rules), failed_seeds, seeds_text(size()));
    if (impact().any() && is_loss_forbidden) overview.headline += "; " + impact_text(impact());
    if (impact().any()) overview.facts.emplace_back("lost", headline());
  }
  for (const std::string& bug : scenario_.bugs)
    overview.conditions.emplace_back("planted bug", bug);
  for (const checkers::Rule& rule : scenario_.system->catalog().rules)
    overview.own_rules.emplace_back(rule.anomaly);
  return overview;
}

}  // namespace faultline::harness
