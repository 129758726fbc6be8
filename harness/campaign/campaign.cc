#include "harness/campaign/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>

#include "checkers/headline.h"
#include "harness/campaign/tested_rows.h"
#include "reports/impact_json.h"

namespace faultline::harness {
namespace {

constexpr const char* untested_fix =
    "Change the scenario so that this can happen within its 'duration', or run more seeds. If it "
    "need not happen, add checks.tolerate = [\"not-performed\"].";
constexpr const char* stale_failure_fix =
    "The program no longer sends the request that the fault waits for. Run `faultline app` again. "
    "If it finds a failure, save that one in place of this file. If the guarantee holds, delete "
    "this file.";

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

std::string seeds_text(std::uint64_t count) {
  return fmt::format("{} seed{}", count, count == 1 ? "" : "s");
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
      text += fmt::format(" in {} ({}{})", seeds_text(seeds), fmt::join(total.seeds, " "),
                          seeds > shown ? " ..." : "");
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

// Returns the plain words for what `rule` has found in all seeds, or an empty text. The words of a
// loss come from the impact.
std::string found_text(const std::map<std::uint64_t, SeedReport>& reports, std::string_view rule) {
  if (!checkers::has_own_headline(rule)) return {};
  // Of duplicates, only those of idempotent producers are failures.
  std::uint64_t failures = 0, tolerated = 0;
  for (const auto& [seed, report] : reports) {
    for (const checkers::AnomalyCount& found : report.counts) {
      if (found.anomaly == rule) (found.failure ? failures : tolerated) += found.count;
    }
  }
  if (failures + tolerated == 0) return {};
  return checkers::headline_of(
      {std::string(rule), failures > 0, failures > 0 ? failures : tolerated});
}

// Returns what "valid" alone would hide from a user who has weakened a producer on purpose.
std::string unpromised_text(const std::map<std::uint64_t, SeedReport>& reports,
                            const checkers::Impact& impact, bool had_faults) {
  std::string text;
  for (const auto rule : {checkers::anomaly::duplicate, checkers::anomaly::nonmonotonic_send}) {
    if (const std::string found = found_text(reports, rule); !found.empty()) text += "; " + found;
  }
  if (had_faults && !impact.any() && impact.acks_1.records + impact.acks_0.records > 0)
    text += fmt::format("; no loss was seen, but acks={} allows one",
                        impact.acks_1.records > 0 ? 1 : 0);

  std::map<std::string, std::uint64_t> stale_keys;
  for (const auto& [seed, report] : reports) {
    if (!report.service) continue;
    for (const checkers::ReaderService& reader : report.service->readers)
      stale_keys[reader.name] += reader.stale_keys;
  }
  for (const auto& [reader, keys] : stale_keys) {
    if (keys > 0)
      text +=
          fmt::format("; {} missed the deletion of {} key{}", reader, keys, keys == 1 ? "" : "s");
  }
  return text;
}

// Returns the rule and the description of a seed's unexpected failure.
std::pair<std::string, std::string> complaint_about(const SeedReport& report,
                                                    const harness::Expect& expect) {
  if (!report.crash.empty()) return {"crash", "its process was " + report.crash};
  for (const auto& [rule, text] : report.examples) {
    if (report.divergence.empty() && !expect.names(rule)) return {rule, rule + ": " + text};
  }
  if (!report.divergence.empty()) return {"not-deterministic", "two runs of the seed differ"};
  return {"failure", std::string(to_string(report.outcome))};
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
  if (exit_code_of(report) != ExitCode::ok) ++violations_;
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

ExitCode Campaign::exit_code_of(const SeedReport& report) const {
  if (!report.crash.empty()) return ExitCode::internal;
  if (!report.divergence.empty()) return ExitCode::not_deterministic;
  if (as_expected(report)) return ExitCode::ok;
  switch (report.outcome) {
    case SeedReport::Outcome::valid: return ExitCode::ok;
    case SeedReport::Outcome::safety: return ExitCode::safety_violated;
    case SeedReport::Outcome::liveness: return ExitCode::liveness_violated;
    case SeedReport::Outcome::internal: return ExitCode::internal;
    case SeedReport::Outcome::vacuous: return ExitCode::vacuous;
    case SeedReport::Outcome::unknown: return ExitCode::no_verdict;
  }
  return ExitCode::internal;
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
  const auto tolerates = [this](std::string_view rule) {
    return std::ranges::count(scenario_.tolerate, rule) > 0;
  };
  const bool is_tolerated =
      tolerates(checkers::anomaly::not_performed) || tolerates(checkers::anomaly::vacuous);
  return !omissions_.in_all_seeds().empty() && (scenario_.retarget_from || !is_tolerated);
}

std::string Campaign::untested_text() const {
  return (scenario_.retarget_from ? "the saved failure cannot be tested any more: " : "") +
         omissions_.summary();
}

// Random faults are left to chance, so they are mentioned only if there was none at all.
std::vector<std::string> Campaign::warnings() const {
  std::vector<std::string> texts = omissions_.texts();
  if (!scenario_.chaos.families.empty() && statistics_.faults.empty())
    texts.insert(texts.begin(), "no fault was injected");
  return texts;
}

bool Campaign::has_unexpected_violation() const {
  return std::ranges::any_of(reports_, [&](const auto& entry) {
    return entry.second.has_violation() && !as_expected(entry.second);
  });
}

ExitCode worse_of(ExitCode a, ExitCode b) {
  constexpr std::array order{ExitCode::internal,        ExitCode::not_deterministic,
                             ExitCode::safety_violated, ExitCode::liveness_violated,
                             ExitCode::no_verdict,      ExitCode::interrupted};
  return std::ranges::find(order, b) < std::ranges::find(order, a) ? b : a;
}

// Returns the first seed with the worst unexpected result, or nullptr. A seed that tested nothing
// ranks below all other failures, although it has the exit status of a safety violation.
const SeedReport* Campaign::worst_seed() const {
  const SeedReport* worst = nullptr;
  const SeedReport* vacuous = nullptr;
  ExitCode code = ExitCode::ok;
  for (const auto& [seed, report] : reports_) {
    const ExitCode own = exit_code_of(report);
    if (own == ExitCode::vacuous && report.outcome == SeedReport::Outcome::vacuous) {
      if (vacuous == nullptr) vacuous = &report;
    } else if (worse_of(code, own) != code) {
      code = own;
      worst = &report;
    }
  }
  return worst != nullptr ? worst : vacuous;
}

ExitCode Campaign::exit_code() const {
  if (const SeedReport* worst = worst_seed()) return exit_code_of(*worst);
  if (seeds_left_ > 0) return ExitCode::interrupted;
  if (is_untested()) return scenario_.retarget_from ? ExitCode::no_verdict : ExitCode::vacuous;
  return found_enough() ? ExitCode::ok : ExitCode::safety_violated;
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

Campaign::Verdict Campaign::verdict() const {
  if (is_untested())
    return {std::string(scenario_.retarget_from ? "incomplete"
                                                : to_string(SeedReport::Outcome::vacuous)),
            untested_text()};

  std::string rule = scenario_.expect.finding;
  std::uint64_t seeds = rule.empty() ? size() : found();
  std::string word = verdict_text("valid", impact());

  if (const SeedReport* worst = worst_seed()) {
    word = verdict_word(*worst);
    rule = worst->has_violation() && worst->divergence.empty()
               ? complaint_about(*worst, scenario_.expect).first
               : "";
    seeds = static_cast<std::uint64_t>(std::ranges::count_if(reports_, [&](const auto& entry) {
      return rule.empty() ? verdict_word(entry.second) == word : entry.second.failed(rule);
    }));
  } else if (seeds_left_ > 0) {
    word = rule.empty() && size() > 0 ? "interrupted, so far " + word : "interrupted";
  } else if (!rule.empty()) {
    word = found_enough() ? verdict_word(*seed_to_show()) + ", as expected" : "NOT as expected";
  }

  std::string metrics =
      fmt::format("{}{} of {}", rule.empty() ? "" : rule + " in ", seeds, seeds_text(size()));
  if (violations_ == 0 && seeds_left_ == 0 && !found_enough())
    metrics += fmt::format(", at least {} expected", must_be_found());
  std::string remarks;
  if (violations_ == 0 && seeds_left_ == 0 && rule.empty()) {
    if (!scenario_.chaos.families.empty() && statistics_.faults.empty())
      remarks += "; no fault was injected";
    if (const std::string omitted = omissions_.summary(); !omitted.empty())
      remarks += "; " + omitted;
    remarks += unpromised_text(reports_, impact(), !statistics_.faults.empty());
  }
  metrics += remarks;

  const auto exempt_from = [&](Exemption::Kind kind) {
    return std::ranges::count_if(reports_, [&](const auto& entry) {
      return find_exemption(entry.second.exemptions, kind) != nullptr;
    });
  };
  const auto beyond_model = exempt_from(Exemption::Kind::beyond_fault_model);
  const auto unchecked = exempt_from(Exemption::Kind::clients_unchecked);
  if (word == verdict_text("valid", impact()) &&
      (unchecked > 0 || std::cmp_equal(beyond_model, size()))) {
    word = "no verdict on the clients";
    for (const auto& [seed, report] : reports_) {
      const Exemption* why = find_exemption(report.exemptions, Exemption::Kind::clients_unchecked);
      if (why == nullptr) continue;
      metrics = fmt::format("{} of {}; {}", unchecked, seeds_text(size()), why->reason);
      break;
    }
  }
  if (beyond_model > 0 && rule.empty())
    metrics +=
        fmt::format("; {} went beyond the fault model, where data may be lost and service may stop",
                    beyond_model);
  if (!impact().any() || (!rule.empty() && !impact().leads_failure())) {
    const std::string found = found_text(reports_, rule);
    if (impact().any()) metrics += "; " + impact_text(impact());
    return {word, found.empty() ? metrics : found + "; " + metrics};
  }

  // If there is nothing to report but the loss, its count takes the place of the seeds.
  const bool only_loss = rule.empty()
                             ? violations_ == 0
                             : checkers::is_loss(rule) && (violations_ > 0 || found_enough());
  return {word, only_loss ? headline() + remarks : headline() + "; " + metrics};
}

std::string Campaign::complaint(const SeedReport& report) const {
  return exit_code_of(report) == ExitCode::ok ? ""
                                              : complaint_about(report, scenario_.expect).second;
}

std::string Campaign::fix() const {
  if (!is_untested()) return {};
  return scenario_.retarget_from ? stale_failure_fix : untested_fix;
}

std::string Campaign::interruption_text() const {
  constexpr std::size_t shown = 20;
  std::vector<std::uint64_t> failing;
  for (const auto& [seed, report] : reports_) {
    if (exit_code_of(report) != ExitCode::ok && failing.size() < shown) failing.push_back(seed);
  }
  std::string text = fmt::format("after {} of {}", size(), seeds_text(size() + seeds_left_));
  if (failing.empty()) return text;
  return fmt::format("{}; failing seeds: {}{}", text, fmt::join(failing, " "),
                     violations_ > shown ? " ..." : "");
}

std::string Campaign::expectation_text() const {
  const std::string& finding = scenario_.expect.finding;
  if (violations_ > 0)
    return fmt::format("NOT as expected: {} of {}", violations_, seeds_text(reports_.size()));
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

nlohmann::ordered_json Campaign::json(double wall_seconds) const {
  nlohmann::ordered_json json{{"scenario", scenario_.name},
                              {"bugs", scenario_.bugs},
                              {"real", scenario_.real.has_value()},
                              {"as_expected", exit_code() == ExitCode::ok},
                              {"exit_code", static_cast<int>(exit_code())},
                              {"violated", has_unexpected_violation()},
                              {"warnings", warnings()},
                              {"expectation", expectation_text()},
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

reports::Overview Campaign::overview(double wall_seconds, std::string command) const {
  const ExitCode code = exit_code();
  const auto [word, metrics] = verdict();
  std::vector<reports::Row> facts = tested_rows(reports_);
  if (seeds_left_ > 0) facts.insert(facts.begin(), {"interrupted", interruption_text()});
  facts.push_back({"time", time_text(wall_seconds)});

  reports::Overview overview{
      .name = scenario_.name,
      .verdict = word,
      .headline = metrics,
      .failed = code != ExitCode::ok && code != ExitCode::interrupted,
      .warns = code == ExitCode::interrupted || seed_to_show() != nullptr,
      .conditions = reports::facts_of(scenario_.system->reporting().conditions(scenario_)),
      .facts = reports::facts_of(facts),
      .command = std::move(command),
      .statistics = statistics_};

  for (const std::string& bug : scenario_.bugs)
    overview.conditions.emplace_back("planted bug", bug);
  for (const checkers::Rule& rule : scenario_.system->catalog().rules)
    overview.own_rules.emplace_back(rule.anomaly);
  return overview;
}

std::vector<reports::TestCase> Campaign::test_cases(
    const std::string& file, const std::function<std::string(std::uint64_t)>& command) const {
  using Status = reports::TestCase::Status;
  std::vector<reports::TestCase> cases;
  for (const auto& [seed, report] : reports_) {
    cases.push_back({.name = fmt::format("seed {}", seed), .file = file});
    const ExitCode code = exit_code_of(report);
    reports::TestCase& test = cases.back();
    const std::string impact = impact_text(report.impact);
    if (code == ExitCode::ok) {
      // Flag only tolerated losses. A loss that the scenario expects is a plain pass.
      if (impact.empty() || report.outcome != SeedReport::Outcome::valid) continue;
      test.status = Status::affected;
      test.message = impact;
      test.details = "to replay it: " + command(seed);
      continue;
    }

    const bool is_error = code == ExitCode::internal || code == ExitCode::not_deterministic ||
                          code == ExitCode::no_verdict;
    test.status = is_error ? Status::error : Status::failure;
    std::tie(test.type, test.message) = complaint_about(report, scenario_.expect);
    if (!impact.empty()) test.message = impact + "; " + test.message;
    test.details =
        fmt::format("to replay it: {}\n{}\n{}", command(seed), report.divergence, report.details);
  }

  if (const std::string& finding = scenario_.expect.finding; !finding.empty()) {
    const Status missing = seeds_left_ > 0 ? Status::skipped : Status::failure;
    cases.push_back({"finds " + finding, file, found_enough() ? Status::passed : missing,
                     "not-found",
                     fmt::format("{} found in {}, at least {} expected", finding,
                                 seeds_text(found()), must_be_found())});
  }
  if (is_untested())
    cases.push_back({"does what it states", file, Status::failure,
                     std::string(checkers::anomaly::vacuous), untested_text(), fix()});
  if (seeds_left_ > 0)
    cases.push_back({"the remaining seeds", file, Status::skipped, "",
                     "interrupted with " + seeds_text(seeds_left_) + " not run"});
  return cases;
}

}  // namespace faultline::harness
