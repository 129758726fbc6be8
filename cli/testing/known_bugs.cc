#include "cli/testing/known_bugs.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "base/suggest.h"
#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
#include "cli/testing/scenario_input.h"
#include "harness/campaign/encoding.h"
#include "harness/campaign/seed_report.h"
#include "harness/campaign/worker_pool.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "reports/conclusion.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

// Seeds run in batches, and a batch always runs to its end. The first batches are small, because
// most bugs are found at once.
constexpr std::uint64_t first_batch_size = 2;
constexpr std::uint64_t batch_size_max = 64;

struct BugVerdict {
  std::string name;
  std::optional<std::uint64_t> seed;  // The first seed that shows the bug.
  double seconds = 0;                 // The duration of the search.
  std::vector<std::string> seen;      // The anomalies found, such as "lost-write (log checker)".
  std::uint64_t hunted_seeds = 0;     // This and the next one count the seeds that have ended.
  std::uint64_t clean_seeds = 0;
  std::vector<std::uint64_t> dirty;  // The seeds that are not valid even without the bug.
};

/// Returns the folder's scenarios, sorted by file name. Each scenario must have exactly one bug.
/// Errors: any read error; invalid_argument for any other scenario.
Result<std::vector<harness::Scenario>> bug_scenarios(const TestProgram& program,
                                                     const std::string& folder) {
  std::vector<std::string> files =
      folder.empty() ? std::vector<std::string>() : scenarios_in(program, folder);
  for (const harness::System* system : program.systems) {
    // Skip a system without scenarios, because its prefix would select the first system's scenarios
    // again.
    if (system->catalog().scenarios.empty()) continue;
    const std::string prefix = std::string(system->catalog().scenario_folder) + "known-bugs/";
    if (folder.empty())
      std::ranges::copy(built_in_names(program, prefix), std::back_inserter(files));
  }

  if (files.empty() && folder.empty())
    return Error(
        Errc::not_found,
        "this program has no scenarios of known bugs built in; name their folder with --folder");
  if (files.empty())
    return Error(Errc::not_found, "--folder " + folder + ": expected a folder with scenarios");

  std::vector<harness::Scenario> scenarios;
  for (const std::string& file : files) {
    harness::Scenario scenario = TRY(load_scenario(program, file, {}, /*allows_commands=*/false));
    if (scenario.bugs.size() != 1 || scenario.expect.finding.empty()) {
      return Error(Errc::invalid_argument, file + ": expected one 'bug', and 'expect.finding'");
    }
    scenarios.push_back(std::move(scenario));
  }
  return scenarios;
}

/// Keeps the scenarios of the bugs in `only`. Errors: invalid_argument, with a suggestion for a
/// name that has no scenario.
Result<> choose(std::vector<harness::Scenario>& scenarios, const std::vector<std::string>& only) {
  if (only.empty()) return {};
  std::vector<std::string_view> known;
  for (const harness::Scenario& scenario : scenarios) known.push_back(scenario.bugs.front());
  for (const std::string& name : only) {
    if (std::find(known.begin(), known.end(), name) != known.end()) continue;
    const std::string_view closest = closest_word(name, known);
    return Error(Errc::invalid_argument,
                 closest.empty()
                     ? fmt::format("--only {}: there are {}", name, fmt::join(known, ", "))
                     : fmt::format("--only {}: did you mean '{}'?", name, closest));
  }

  std::erase_if(scenarios, [&](const harness::Scenario& scenario) {
    return std::ranges::count(only, scenario.bugs.front()) == 0;
  });
  return {};
}

class BugTester {
 public:
  BugTester(const KnownBugsOptions& options, const Interruption& interruption)
      : options_(options), interruption_(interruption), jobs_(options.jobs) {}

  BugVerdict test(const harness::Scenario& scenario) const {
    BugVerdict verdict;
    verdict.name = scenario.bugs.front();
    hunt(scenario, verdict);

    harness::Scenario without = scenario;
    without.bugs.clear();
    if (options_.clean == 0) return verdict;
    std::vector<std::uint64_t> undecided;
    for (const harness::SeedReport& report : run(without, {1, options_.clean})) {
      ++verdict.clean_seeds;
      if (report.outcome != harness::SeedReport::Outcome::valid)
        (report.has_left_fault_model() ? undecided : verdict.dirty).push_back(report.seed);
    }
    // As in a campaign, random faults may take some seeds beyond the fault model, but not all.
    if (undecided.size() == verdict.clean_seeds) verdict.dirty = undecided;
    return verdict;
  }

 private:
  void hunt(const harness::Scenario& scenario, BugVerdict& verdict) const {
    const auto started = std::chrono::steady_clock::now();
    std::uint64_t portion = first_batch_size;
    for (std::uint64_t left = options_.seeds.size();
         left > 0 && !verdict.seed && !interruption_.requested();) {
      const std::uint64_t first = options_.seeds.last - (left - 1);
      const std::uint64_t count = std::min(portion, left);
      for (const harness::SeedReport& report : run(scenario, {first, first + (count - 1)})) {
        ++verdict.hunted_seeds;
        if (!report.failed(scenario.expect.finding)) continue;
        verdict.seed = report.seed;
        verdict.seen = sightings(report);
        break;
      }
      left -= count;
      portion = std::min(portion * 2, batch_size_max);
    }
    verdict.seconds =
        std::chrono::duration<double>(std::chrono::steady_clock::now() - started).count();
  }

  static std::vector<std::string> sightings(const harness::SeedReport& report) {
    std::vector<std::string> seen;
    for (const checkers::AnomalyCount& count : report.counts) {
      if (count.failure)
        seen.push_back(
            fmt::format("{} ({})", count.anomaly, checkers::rule_of(count.anomaly).checker));
    }
    return seen;
  }

  /// Returns the reports in seed order. If a seed's process died, its report says how.
  std::vector<harness::SeedReport> run(const harness::Scenario& scenario,
                                       harness::SeedRange seeds) const {
    std::vector<harness::SeedReport> reports;
    const auto work = [&](std::uint64_t seed) {
      return harness::encode(harness::report_of(harness::run_scenario(scenario, seed)));
    };
    harness::run_in_workers(
        seeds, jobs_, work,
        {.on_result =
             [&](std::uint64_t, const std::string& response) {
               harness::decode(response, reports.emplace_back());
             },
         .on_crash =
             [&](std::uint64_t seed, std::string how) {
               reports.push_back(harness::report_of_crash(seed, std::move(how)));
             },
         .on_tick = [] {},
         .enough = [this] { return interruption_.requested(); },
         // A known bug is likely to fail an assertion, so that output is suppressed. It is printed
         // when no bug is enabled.
         .quiet = !scenario.bugs.empty()});

    std::sort(
        reports.begin(), reports.end(),
        [](const harness::SeedReport& a, const harness::SeedReport& b) { return a.seed < b.seed; });
    return reports;
  }

  const KnownBugsOptions& options_;
  const Interruption& interruption_;
  const unsigned jobs_;
};

std::string clean_text(const BugVerdict& verdict) {
  if (!verdict.dirty.empty())
    return fmt::format("{} of {} NOT valid, seed {} first", verdict.dirty.size(),
                       verdict.clean_seeds, verdict.dirty.front());
  return verdict.clean_seeds == 0 ? "not run" : fmt::format("{} valid", verdict.clean_seeds);
}

reports::Part part_of_bug(const BugVerdict& verdict, const KnownBugsOptions& options) {
  const auto ended = [&](reports::Outcome outcome, const std::string& reason) {
    return reports::Part::not_passed(verdict.name, outcome, verdict.name + ": " + reason);
  };
  const bool has_hunted = verdict.seed || verdict.hunted_seeds == options.seeds.size();
  if (!has_hunted || verdict.clean_seeds != options.clean)
    return ended(reports::Outcome::error, "no worker process is available");
  if (!verdict.seed)
    return ended(reports::Outcome::failed,
                 fmt::format("not found in {} seeds", verdict.hunted_seeds));
  if (!verdict.dirty.empty())
    return ended(reports::Outcome::failed, "without it, " + clean_text(verdict));
  return reports::Part::done(verdict.name, verdict.seen.size());
}

void print(const BugVerdict& verdict) {
  const std::string seed =
      verdict.seed ? std::to_string(*verdict.seed) : fmt::format("NOT in {}", verdict.hunted_seeds);
  std::printf("%s", fmt::format("{:<32}{:>12}{:>10.1f}  {:<22}  {}\n", verdict.name, seed,
                                verdict.seconds, clean_text(verdict), fmt::join(verdict.seen, ", "))
                        .c_str());
  std::fflush(stdout);
}

nlohmann::ordered_json json_of(const BugVerdict& verdict) {
  nlohmann::ordered_json json{{"bug", verdict.name}, {"found", verdict.seed.has_value()}};
  if (verdict.seed) json["seed"] = *verdict.seed;
  json["seconds"] = verdict.seconds;
  json["seen"] = verdict.seen;
  json["seeds_without_it"] = verdict.clean_seeds;
  json["not_valid_without_it"] = verdict.dirty;
  return json;
}

ExitCode list_bugs(const KnownBugsOptions& options, const TestProgram& program) {
  std::vector<const Bug*> bugs;
  for (const harness::System* system : program.systems)
    std::ranges::copy(system->catalog().bugs, std::back_inserter(bugs));
  for (const std::string& name : options.only) {
    if (std::ranges::contains(bugs, name, &Bug::name)) continue;
    fmt::print(stderr, "--only {}: there is no such bug; `known-bugs --list` names all\n", name);
    return ExitCode::usage;
  }

  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  for (const Bug* known : bugs) {
    if (!options.only.empty() && std::ranges::count(options.only, known->name) == 0) continue;
    json.push_back({{"bug", known->name}, {"mistake", known->mistake}, {"rule", known->rule}});
    if (!options.json)
      fmt::print("{}\n  mistake: {}\n  rule:    {}\n", known->name, known->mistake, known->rule);
  }
  if (options.json) fmt::print("{}\n", reports::json_text(json, 2));
  return ExitCode::ok;
}

// The JSON is an array, so each of its elements has the conclusion of the whole command. The bugs
// that an interruption has left out are elements too.
void print_bugs_json(const std::vector<BugVerdict>& verdicts, std::size_t tested,
                     const reports::Conclusion& concluded) {
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  for (const BugVerdict& verdict : verdicts) {
    const bool is_tested = json.size() < tested;
    json.push_back(json_of(verdict));
    json.back()["tested"] = is_tested;
    json.back()["conclusion"] = conclusion_json(concluded);
  }
  fmt::print("{}\n", reports::json_text(json, 2));
}

ExitCode test_bugs(const KnownBugsOptions& options,
                   const std::vector<harness::Scenario>& scenarios) {
  const Interruption interruption;
  const BugTester tester(options, interruption);
  if (!options.json)
    fmt::print("{:<32}{:>12}{:>10}  {:<24}{}\n", "bug", "found in seed", "seconds", "without it",
               "seen as");

  std::vector<BugVerdict> verdicts(scenarios.size());
  for (std::size_t i = 0; i < scenarios.size(); ++i) verdicts[i].name = scenarios[i].bugs.front();
  reports::Conclusion conclusion(scenarios.size(), "bugs");
  std::size_t tested = 0;
  std::size_t passed = 0;
  double seconds = 0;
  for (; tested < scenarios.size(); ++tested) {
    const BugVerdict verdict = tester.test(scenarios[tested]);
    if (interruption.requested()) break;
    const reports::Part part = part_of_bug(verdict, options);
    conclusion.add(part);
    passed += part.outcome() == reports::Outcome::passed ? 1 : 0;
    seconds += verdict.seconds;
    verdicts[tested] = verdict;
    if (!options.json) print(verdict);
  }

  if (interruption.requested()) conclusion.interrupt();
  const reports::Outcome outcome = conclusion.verdict();
  const std::string count = fmt::format("{} of {} as they should be", passed, scenarios.size());
  conclusion.set_headline(
      outcome == reports::Outcome::passed
          ? count
          : fmt::format("{}: {}; {}", words_of(outcome), count, conclusion.reason()));
  return conclude(std::move(conclusion), options.ci, "known-bugs", seconds,
                  [&](const reports::Conclusion& concluded) {
                    if (options.json) return print_bugs_json(verdicts, tested, concluded);
                    fmt::print("{}\n", headline_for(stdout, concluded));
                  });
}

}  // namespace

ExitCode known_bugs(const KnownBugsOptions& options) {
  TestProgram program = options.program;
  if (!options.system.empty()) {
    const Result<const harness::System*> named =
        harness::system_named(program.systems, options.system);
    if (!named) {
      fmt::print(stderr, "--system: {}\n", named.error().detail);
      return ExitCode::usage;
    }
    program.systems = {*named};
  }

  if (options.list) return list_bugs(options, program);

  Result<std::vector<harness::Scenario>> scenarios = bug_scenarios(program, options.folder);
  if (scenarios) {
    if (Result<> chosen = choose(*scenarios, options.only); !chosen)
      scenarios = std::move(chosen).error();
  }
  if (!scenarios) {
    std::fprintf(stderr, "%s\n", scenarios.error().detail.c_str());
    return ExitCode::usage;
  }

  return prepare_conclusion(options.ci) ? test_bugs(options, *scenarios) : ExitCode::usage;
}

}  // namespace faultline::cli
