#include "harness/campaign/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "reports/harm_json.h"
#include "reports/text.h"

namespace faultline::harness {
namespace {

struct Total {
  std::string anomaly;
  std::uint64_t count = 0;
  std::vector<std::uint64_t> seeds;
  bool failure = false;
};

// By rank: causes come before their consequences.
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

// The first seeds in which it was seen; `--json` has them all.
std::string where_text(const Total& total) {
  constexpr std::size_t shown = 3;
  std::string text = total.seeds.size() == 1 ? "; seed" : "; seeds";
  for (std::size_t i = 0; i < std::min(shown, total.seeds.size()); ++i) text += fmt::format(" {}", total.seeds[i]);
  return text + (total.seeds.size() > shown ? " ..." : "");
}

std::string counts_text(const std::map<std::string, std::uint64_t>& counts) {
  std::string text;
  for (const auto& [name, count] : counts) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, name);
  return text.empty() ? "nothing\n" : text + "\n";
}

std::string seeds_text(std::uint64_t count) { return fmt::format("{} seed{}", count, count == 1 ? "" : "s"); }

// The rule and the sentence of what a seed was not expected to do.
std::pair<std::string, std::string> complaint_about(const SeedReport& report, const harness::Expect& expect) {
  if (!report.crash.empty()) return {"crash", "its process was " + report.crash};
  for (const nlohmann::ordered_json& finding : nlohmann::ordered_json::parse(report.findings)) {
    const auto rule = finding.at("anomaly").get<std::string>();
    if (report.divergence.empty() && rule != expect.finding && std::ranges::count(expect.also, rule) == 0)
      return {rule, rule + ": " + finding.at("text").get<std::string>()};
  }
  if (!report.divergence.empty()) return {"not-deterministic", "two runs of the seed differ"};
  return {"failure", std::string(to_string(report.outcome))};
}

}  // namespace

void Campaign::add(SeedReport report) {
  if (exit_code_of(report) != ExitCode::ok) ++violations_;
  reports_.emplace(report.seed, std::move(report));
}

// All that failed is what the scenario expects, or may come with it.
bool Campaign::as_expected(const SeedReport& report) const {
  const harness::Expect& expect = scenario_.expect;
  return std::all_of(report.counts.begin(), report.counts.end(), [&](const checkers::AnomalyCount& count) {
    return !count.failure ||
           (!expect.finding.empty() && (count.anomaly == expect.finding ||
                                        std::find(expect.also.begin(), expect.also.end(), count.anomaly) != expect.also.end()));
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
  }
  return ExitCode::internal;
}

std::uint64_t Campaign::found() const {
  std::uint64_t found = 0;
  for (const auto& [seed, report] : reports_) found += report.failed(scenario_.expect.finding) ? 1 : 0;
  return found;
}

std::uint64_t Campaign::must_be_found() const {
  if (scenario_.expect.finding.empty()) return 0;
  if (!scenario_.expect.share) return 1;
  const Ratio share = *scenario_.expect.share;
  return std::max<std::uint64_t>(1, reports_.size() * share.numerator / share.denominator);
}

bool Campaign::found_enough() const { return scenario_.expect.finding.empty() || found() >= must_be_found(); }

// The worst of all seeds counts: a run that cannot be trusted before one that is wrong, safety before liveness, what proved
// nothing last.
ExitCode Campaign::exit_code() const {
  const auto ended = [this](ExitCode code, bool vacuous) {
    return std::any_of(reports_.begin(), reports_.end(), [&](const auto& entry) {
      return exit_code_of(entry.second) == code && (entry.second.outcome == SeedReport::Outcome::vacuous) == vacuous;
    });
  };
  for (const ExitCode code :
       {ExitCode::internal, ExitCode::not_deterministic, ExitCode::safety_violated, ExitCode::liveness_violated}) {
    if (ended(code, false)) return code;
  }
  if (ended(ExitCode::vacuous, true)) return ExitCode::vacuous;
  if (seeds_left_ > 0) return ExitCode::interrupted;
  return found_enough() ? ExitCode::ok : ExitCode::safety_violated;
}

const SeedReport* Campaign::seed_to_show() const {
  for (const auto& [seed, report] : reports_) {
    if (exit_code_of(report) != ExitCode::ok) return &report;
  }
  for (const auto& [seed, report] : reports_) {
    if (report.failed(scenario_.expect.finding)) return &report;
  }
  for (const auto& [seed, report] : reports_) {
    if (report.harm.any()) return &report;
  }
  return nullptr;
}

checkers::Harm Campaign::harm() const {
  checkers::Harm sum;
  for (const auto& [seed, report] : reports_) sum += report.harm;
  return sum;
}

std::string Campaign::headline() const {
  const auto harmed = std::ranges::count_if(reports_, [](const auto& entry) { return entry.second.harm.any(); });
  if (harmed == 0) return {};
  return harm_text(harm()) + (size() == 1 ? "" : fmt::format(", in {} of {}", harmed, seeds_text(size())));
}

std::string Campaign::interruption_text() const {
  constexpr std::size_t shown = 20;
  if (seeds_left_ == 0) return {};
  std::vector<std::uint64_t> failing;
  for (const auto& [seed, report] : reports_) {
    if (exit_code_of(report) != ExitCode::ok && failing.size() < shown) failing.push_back(seed);
  }
  const std::string text = fmt::format("interrupted after {} of {}", size(), seeds_text(size() + seeds_left_));
  if (failing.empty()) return text + "\n";
  return fmt::format("{}; failing seeds: {}{}\n", text, fmt::join(failing, " "), violations_ > shown ? " ..." : "");
}

checkers::Vacuity Campaign::tested() const {
  checkers::Vacuity sum;
  for (const auto& [seed, report] : reports_) {
    const checkers::Vacuity& one = report.vacuity;
    sum.operations += one.operations;
    sum.sends += one.sends;
    sum.polls += one.polls;
    sum.ok += one.ok;
    sum.failed += one.failed;
    sum.indefinite += one.indefinite;
    sum.acknowledged += one.acknowledged;
    sum.acknowledged_read += one.acknowledged_read;
    sum.sent_acks_0 += one.sent_acks_0;
    sum.sent_acks_0_read += one.sent_acks_0_read;
    sum.records_read += one.records_read;
    sum.ok_polls += one.ok_polls;
    sum.faults += one.faults;
    sum.faults_overlapping += one.faults_overlapping;
    sum.partitions = std::max(sum.partitions, one.partitions);
  }
  return sum;
}

// Of those seeds in which a majority had to do without the rest.
std::string Campaign::core_text() const {
  std::uint64_t seeds = 0;
  harness::CoreReport sum;
  std::map<std::string, std::uint64_t> excuses;  // of many seeds: without the partition
  for (const auto& [seed, report] : reports_) {
    if (!report.core) continue;
    ++seeds;
    sum.frozen += report.core->frozen;
    sum.partitions += report.core->partitions;
    sum.demanded += report.core->demanded;
    for (const std::string& excuse : report.core->excused) ++excuses[size() == 1 ? excuse : excuse.substr(excuse.find(": ") + 2)];
  }
  if (seeds == 0) return {};
  std::string text = fmt::format("  core          {} with {} servers frozen, {} of {} partitions demanded\n", seeds_text(seeds),
                                 sum.frozen, sum.demanded, sum.partitions);
  for (const auto& [excuse, count] : excuses)
    text += fmt::format("  not demanded  {}{}\n", size() == 1 ? "" : fmt::format("{}: ", count), excuse);
  return text;
}

std::string Campaign::expectation_text() const {
  const std::string& finding = scenario_.expect.finding;
  if (violations_ > 0) return fmt::format("NOT as expected: {} of {}", violations_, seeds_text(reports_.size()));
  const std::string so_far = seeds_left_ > 0 ? "so far " : "";
  if (reports_.empty()) return "no seed has ended";
  if (finding.empty()) return so_far + "as expected: " + verdict_text("valid", harm());
  const std::string figures = fmt::format("{} found in {} of {}", finding, found(), seeds_text(reports_.size()));
  if (found_enough()) return so_far + "as expected: " + figures;
  if (seeds_left_ > 0) return so_far + figures;
  return fmt::format("NOT as expected: {}, at least {} expected", figures, must_be_found());
}

std::string Campaign::time_text(double wall_seconds) const {
  double simulated = 0;
  for (const auto& [seed, report] : reports_) simulated += static_cast<double>(report.simulated_ns) * 1e-9;
  const double seconds = std::max(wall_seconds, 1e-3);
  return fmt::format("simulated {:.0f} s in {:.1f} s, {:.0f} times real time; {:.1f} seeds/s", simulated, wall_seconds,
                     simulated / seconds, static_cast<double>(reports_.size()) / seconds);
}

std::string Campaign::text(double wall_seconds) const {
  std::map<std::string, std::uint64_t> verdicts;
  std::map<std::string, std::uint64_t> ordered;
  std::map<std::string, std::uint64_t> faults;
  std::uint64_t starts = 0;
  std::uint64_t looked_up = 0;
  for (const auto& [seed, report] : reports_) {
    ++verdicts[report.crash.empty() ? verdict_text(to_string(report.outcome), report.harm) : "crashed"];
    if (!report.divergence.empty()) ++verdicts["not deterministic"];
    for (const harness::FaultCount& fault : report.ordered) ordered[fault.kind] += fault.count;
    for (const harness::FaultCount& fault : report.faults) faults[fault.kind] += fault.count;
    starts += report.broker_starts;
    looked_up += report.records_looked_up;
  }
  const auto totals = totals_of(reports_);
  std::size_t width = std::max<std::size_t>(22, scenario_.name.size());
  for (const auto& [rank, total] : totals) width = std::max(width, total.anomaly.size());
  std::string text = fmt::format("\n{:<{}}  {:>8}\n", scenario_.name, width, "seeds");
  for (const std::string& name : scenario_.bugs) text += bug_text(name);
  for (const auto& [verdict, count] : verdicts) text += fmt::format("  {:<{}}{:>8}\n", verdict, width, count);
  for (const auto& [rank, total] : totals) {
    text += fmt::format("  {:<{}}{:>8}  {} in all{}{}\n", total.anomaly, width, total.seeds.size(), total.count,
                        total.failure ? "" : ", tolerated", reports_.size() > 1 ? where_text(total) : "");
  }
  text += "\n" + reports::vacuity_text(tested()) + core_text();
  text +=
      fmt::format("recovered: {} starts of brokers, {} acknowledged records looked up in recovered logs\n", starts, looked_up);
  text += "faults that found a target: " + counts_text(ordered) +
          "their effects, with the power loss that ends each run: " + counts_text(faults);
  return text + time_text(wall_seconds) + "\n" + interruption_text() + expectation_text() + "\n";
}

nlohmann::ordered_json Campaign::json(double wall_seconds) const {
  nlohmann::ordered_json json{{"scenario", scenario_.name},
                              {"bugs", scenario_.bugs},
                              {"as_expected", exit_code() == ExitCode::ok},
                              {"exit_code", static_cast<int>(exit_code())},
                              {"expectation", expectation_text()},
                              {"headline", headline()},
                              {"harm", harm()},
                              {"seeds_not_run", seeds_left_},
                              {"wall_seconds", wall_seconds},
                              {"seeds", nlohmann::ordered_json::array()}};
  for (const auto& [seed, report] : reports_) json["seeds"].push_back(public_json(report));
  return json;
}

std::vector<reports::TestCase> Campaign::test_cases(const std::string& file,
                                                    const std::function<std::string(std::uint64_t)>& command) const {
  using Status = reports::TestCase::Status;
  std::vector<reports::TestCase> cases;
  for (const auto& [seed, report] : reports_) {
    cases.push_back({.name = fmt::format("seed {}", seed), .file = file});
    const ExitCode code = exit_code_of(report);
    reports::TestCase& test = cases.back();
    const std::string harm = harm_text(report.harm);
    if (code == ExitCode::ok) {
      // A loss that the scenario expects is what it is there to show.
      if (harm.empty() || report.outcome != SeedReport::Outcome::valid) continue;
      test.status = Status::harmed;
      test.message = harm;
      test.details = "to repeat it: " + command(seed);
      continue;
    }
    test.status = code == ExitCode::internal || code == ExitCode::not_deterministic ? Status::error : Status::failure;
    std::tie(test.type, test.message) = complaint_about(report, scenario_.expect);
    if (!harm.empty()) test.message = harm + "; " + test.message;
    test.details = fmt::format("to repeat it: {}\n{}\n{}", command(seed), report.divergence, report.details);
  }
  if (const std::string& finding = scenario_.expect.finding; !finding.empty()) {
    const Status missing = seeds_left_ > 0 ? Status::skipped : Status::failure;
    cases.push_back({"finds " + finding, file, found_enough() ? Status::passed : missing, "not-found",
                     fmt::format("{} found in {}, at least {} expected", finding, seeds_text(found()), must_be_found())});
  }
  if (seeds_left_ > 0)
    cases.push_back(
        {"the remaining seeds", file, Status::skipped, "", "interrupted with " + seeds_text(seeds_left_) + " not run"});
  return cases;
}

}  // namespace faultline::harness
