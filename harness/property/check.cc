#include "harness/property/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <exception>
#include <ostream>
#include <set>

#include "harness/property/page.h"
#include "harness/scenario/draw.h"
#include "harness/scenario/own_system.h"
#include "harness/scenario/scenario_file.h"

namespace faultline::property {
namespace {

struct Finding {
  Judgement judgement;
  bool idle = false;  // no client achieved anything: most predicates are false then, for another reason than the first run's
};
using Attempt = std::function<Finding(const harness::Scenario& scenario, std::uint64_t seed)>;

// How a complaint begins that is about the test and not about the system.
constexpr std::string_view cannot_check = "the property cannot be checked: ";

CheckResult refusal(const std::string& why) { return {.text = std::string(cannot_check) + why}; }

Judgement judgement_of(const std::function<Judgement()>& predicate) {
  try {
    return predicate();
  } catch (const std::exception& error) {
    return {"exception", std::string("an exception: ") + error.what()};
  } catch (...) {
    return {"exception", "an exception, or an assertion of the test framework"};
  }
}

// A fork must not report to the terminal as if it were the test, neither a failed assertion nor its own death.
void leave_test_framework() {
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGINT, SIGTERM}) std::signal(signal, SIG_DFL);
  const bool silent = std::freopen("/dev/null", "w", stdout) != nullptr;
  ENSURE(silent);
}

struct Search {
  std::uint64_t passed = 0;
  std::uint64_t seed = 0;  // the first that fails
  std::string complaint{};
};

Search search(const harness::Scenario& scenario, harness::SeedRange seeds, const Attempt& attempt, unsigned jobs) {
  Search found;
  std::set<std::uint64_t> early;  // passed, behind one that is still running
  const auto take = [&](std::uint64_t seed, std::string complaint) {
    if (complaint.empty()) {
      for (early.insert(seed); early.erase(seeds.first + found.passed) > 0;) ++found.passed;
    } else if (found.complaint.empty() || seed < found.seed) {
      found = {found.passed, seed, std::move(complaint)};
    }
  };
  const auto done = [&] { return found.passed == (found.complaint.empty() ? seeds.size() : found.seed - seeds.first); };
  if (jobs == 0) {
    for (std::uint64_t seed = seeds.first; !done(); ++seed) take(seed, attempt(scenario, seed).judgement.complaint);
    return found;
  }
  const auto work = [&](std::uint64_t seed) {
    leave_test_framework();
    return attempt(scenario, seed).judgement.complaint;
  };
  harness::run_in_workers(seeds, jobs, work,
                          {.on_answer = take, .on_crash = take, .on_tick = [] {}, .enough = done, .quiet = true});
  return found;
}

Result<harness::Shrunk> shrink(const harness::Scenario& scenario, std::uint64_t seed, const Attempt& attempt,
                               const CheckOptions& options) {
  if (options.shrink_for <= Duration{}) return Error(Errc::cancelled, "shrink_for is 0");
  const auto deadline = std::chrono::steady_clock::now() + options.shrink_for;
  harness::ShrinkOptions shrinking;
  shrinking.jobs = std::max(options.jobs, 1u);
  shrinking.stop = [&] { return std::chrono::steady_clock::now() >= deadline; };
  shrinking.run = [&](const harness::Scenario& smaller, std::uint64_t its_seed) {
    leave_test_framework();
    const Finding finding = attempt(smaller, its_seed);
    harness::RunOutcome outcome;
    if (finding.judgement.complaint.empty()) return outcome;
    if (finding.idle) outcome.failed.emplace_back(checkers::anomaly::vacuous);
    outcome.failed.emplace_back(harness::failure::predicate);
    outcome.reasons = {{outcome.failed.back(), finding.judgement.variant}};
    return outcome;
  };
  return harness::shrink(scenario, seed, shrinking);
}

CheckResult check(const Given& given, harness::SeedRange seeds, const Attempt& attempt, const CheckOptions& options) {
  if (seeds.first > seeds.last || seeds.last == UINT64_MAX) return refusal("expected seeds as {first, last}");
  const Search found = search(given.scenario, seeds, attempt, options.jobs);
  if (found.passed == seeds.size()) return {.holds = true, .text = fmt::format("the property holds for {} seeds", found.passed)};
  if (found.complaint.empty()) return refusal("no process could be started");
  if (found.complaint.starts_with(cannot_check)) return {.text = found.complaint};

  CheckResult result{.text = fmt::format("the property fails with seed {}: {}\n", found.seed, found.complaint)};
  harness::Shrunk& small = result.counterexample.emplace();
  if (Result<harness::Shrunk> shrunk = shrink(given.scenario, found.seed, attempt, options)) {
    small = *std::move(shrunk);
    result.complaint = search(small.scenario, {small.seed, small.seed}, attempt, 1).complaint;
    result.text +=
        fmt::format("shrunk from {} faults to {} in {} runs{}: {}\n", small.faults_before, small.scenario.faults.size(),
                    small.runs, small.minimal ? "" : ", until time ran out", result.complaint);
    for (const std::string& need : small.needs) result.text += "  " + need + "\n";
  } else {
    small.scenario = harness::draw(given.scenario, found.seed).scenario;
    small.seed = found.seed;
    result.complaint = found.complaint;
    result.text += "not shrunk: " + shrunk.error().detail + "\n";
  }
  result.text += fmt::format("to repeat it, check this scenario with the seeds {{{0}, {0}}}:\n\n{1}", small.seed,
                             harness::write_scenario(small.scenario));
  return result;
}

// As a comment, since the text ends with a scenario that is to be copied.
std::string page_line(const CheckOptions& options, const Result<>& written) {
  return written ? "# report: " + options.out + "/report.html\n" : "# no report: " + written.error().detail + "\n";
}

std::string lines_of(const std::vector<harness::Problem>& problems) {
  std::string lines;
  for (const harness::Problem& problem : problems) lines += to_string(problem, "scenario") + "\n";
  return lines;
}

bool is_idle(const harness::RunResult& run) {
  return std::ranges::count(run.findings, checkers::anomaly::vacuous, &checkers::Finding::anomaly) > 0;
}

}  // namespace

Given::Given(harness::Scenario stated) : scenario(std::move(stated)) {
  if (scenario.name.empty()) scenario.name = "property";
  problems = lines_of(harness::problems_of(scenario));
}

Given::Given(std::string_view text) {
  harness::ReadScenario read = harness::read_scenario(text, "property");
  scenario = std::move(read.scenario);
  problems = lines_of(read.problems);
}

std::ostream& operator<<(std::ostream& out, const CheckResult& result) { return out << result.text; }

CheckResult check_property(const Given& given, harness::SeedRange seeds, const ClusterPredicate& predicate,
                           const CheckOptions& options) {
  if (!given.problems.empty()) return refusal(given.problems);
  if (harness::is_own_system(given.scenario)) return refusal("a [system] takes a predicate that builds its world");
  const auto attempt = [&](const harness::Scenario& scenario, std::uint64_t seed) {
    const harness::RunResult run = harness::run_scenario(scenario, seed);
    return Finding{judgement_of([&] { return predicate(run); }), is_idle(run)};
  };
  CheckResult result = check(given, seeds, attempt, options);
  if (result.counterexample && !options.out.empty()) result.text += page_line(options, write_cluster_page(result, options));
  return result;
}

CheckResult check_property(const Given& given, harness::SeedRange seeds, const WorldPredicate& predicate,
                           const CheckOptions& options) {
  if (!given.problems.empty()) return refusal(given.problems);
  if (!harness::is_own_system(given.scenario)) return refusal("the scenario has no [system] that names the servers");
  const auto attempt = [&](const harness::Scenario& scenario, std::uint64_t seed) {
    const harness::Scenario drawn = harness::draw(scenario, seed).scenario;
    Faults faults(drawn, seed);
    const Judgement judgement = judgement_of([&] { return predicate(harness::world_options_of(drawn, seed), faults); });
    if (faults.misuse().empty()) return Finding{judgement};
    const std::string& complaint = judgement.complaint;
    return Finding{refusal(faults.misuse() + (complaint.empty() ? "" : "; it said: " + complaint)).text};
  };
  const auto in_fork = [&](const sim::Options& world, Faults& faults) {
    leave_test_framework();
    return judgement_of([&] { return predicate(world, faults); }).complaint;
  };
  CheckResult result = check(given, seeds, attempt, options);
  if (result.counterexample && !options.out.empty())
    result.text += page_line(options, write_world_page(result, in_fork, options));
  return result;
}

Judgement keeps_all_rules(const harness::RunResult& run) {
  if (run.findings.empty()) return true;
  const checkers::Finding& first = run.findings.front();
  return {first.anomaly + "/" + first.variant, first.anomaly + ": " + to_text(first.sentence, run.history.names)};
}

}  // namespace faultline::property
