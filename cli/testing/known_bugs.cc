#include "cli/testing/known_bugs.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>

#include "base/suggest.h"
#include "cli/testing/scenario_input.h"
#include "harness/campaign/encoding.h"
#include "harness/campaign/seed_report.h"
#include "harness/campaign/worker_pool.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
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
  std::uint64_t clean_seeds = 0;
  std::vector<std::uint64_t> dirty;  // The seeds that are not valid even without the bug.

  bool passed() const { return seed.has_value() && dirty.empty(); }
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
  explicit BugTester(const KnownBugsOptions& options) : options_(options), jobs_(options.jobs) {}

  BugVerdict test(const harness::Scenario& scenario) const {
    BugVerdict verdict;
    verdict.name = scenario.bugs.front();
    hunt(scenario, verdict);

    harness::Scenario without = scenario;
    without.bugs.clear();
    verdict.clean_seeds = options_.clean;
    if (options_.clean == 0) return verdict;
    for (const harness::SeedReport& report : run(without, {1, options_.clean})) {
      const bool valid =
          report.crash.empty() && report.outcome == harness::SeedReport::Outcome::valid;
      if (!valid) verdict.dirty.push_back(report.seed);
    }
    return verdict;
  }

 private:
  void hunt(const harness::Scenario& scenario, BugVerdict& verdict) const {
    const auto started = std::chrono::steady_clock::now();
    std::uint64_t portion = first_batch_size;
    for (std::uint64_t first = options_.seeds.first; first <= options_.seeds.last && !verdict.seed;
         first += portion) {
      portion =
          first == options_.seeds.first ? first_batch_size : std::min(portion * 2, batch_size_max);
      for (const harness::SeedReport& report :
           run(scenario, {first, std::min(first + portion - 1, options_.seeds.last)})) {
        if (!report.failed(scenario.expect.finding)) continue;
        verdict.seed = report.seed;
        verdict.seen = sightings(report);
        break;
      }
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
         // A known bug is likely to fail an assertion, so that output is suppressed. It is printed
         // when no bug is enabled.
         .quiet = !scenario.bugs.empty()});

    std::sort(
        reports.begin(), reports.end(),
        [](const harness::SeedReport& a, const harness::SeedReport& b) { return a.seed < b.seed; });
    return reports;
  }

  const KnownBugsOptions& options_;
  const unsigned jobs_;
};

std::string clean_text(const BugVerdict& verdict) {
  if (!verdict.dirty.empty())
    return fmt::format("{} of {} NOT valid, seed {} first", verdict.dirty.size(),
                       verdict.clean_seeds, verdict.dirty.front());
  return fmt::format("{} valid", verdict.clean_seeds);
}

void print(const BugVerdict& verdict, std::uint64_t hunted) {
  const std::string seed =
      verdict.seed ? std::to_string(*verdict.seed) : fmt::format("NOT in {}", hunted);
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

void list_bugs(const KnownBugsOptions& options, const TestProgram& program) {
  std::vector<const Bug*> bugs;
  for (const harness::System* system : program.systems)
    std::ranges::copy(system->catalog().bugs, std::back_inserter(bugs));
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  for (const Bug* known : bugs) {
    if (!options.only.empty() && std::ranges::count(options.only, known->name) == 0) continue;
    json.push_back({{"bug", known->name}, {"mistake", known->mistake}, {"rule", known->rule}});
    if (!options.json)
      fmt::print("{}\n  mistake: {}\n  rule:    {}\n", known->name, known->mistake, known->rule);
  }
  if (options.json) fmt::print("{}\n", reports::json_text(json, 2));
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

  if (options.list) {
    list_bugs(options, program);
    return ExitCode::ok;
  }

  Result<std::vector<harness::Scenario>> scenarios = bug_scenarios(program, options.folder);
  if (scenarios) {
    if (Result<> chosen = choose(*scenarios, options.only); !chosen)
      scenarios = std::move(chosen).error();
  }
  if (!scenarios) {
    std::fprintf(stderr, "%s\n", scenarios.error().detail.c_str());
    return ExitCode::usage;
  }

  const BugTester tester(options);
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  if (!options.json) {
    std::printf("%s", fmt::format("{:<32}{:>12}{:>10}  {:<24}{}\n", "bug", "found in seed",
                                  "seconds", "without it", "seen as")
                          .c_str());
  }

  std::size_t passed = 0;
  for (const harness::Scenario& scenario : *scenarios) {
    const BugVerdict verdict = tester.test(scenario);
    passed += verdict.passed() ? 1 : 0;
    if (options.json) {
      json.push_back(json_of(verdict));
    } else {
      print(verdict, options.seeds.size());
    }
  }

  if (options.json) {
    std::printf("%s\n", reports::json_text(json, 2).c_str());
  } else {
    std::printf("%zu of %zu as they should be\n", passed, scenarios->size());
  }
  return passed == scenarios->size() ? ExitCode::ok : ExitCode::safety_violated;
}

}  // namespace faultline::cli
