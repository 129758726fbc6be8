#include "harness/property/check.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <exception>
#include <ostream>
#include <set>

#include "harness/scenario/scenario_file.h"
#include "harness/why/investigate.h"

namespace faultline::property {
namespace {

using harness::Scenario;

// The variant of a finding that is about the test and not about the system.
constexpr std::string_view misuse = "misuse";

constexpr checkers::Rule predicate_rule{harness::failure::predicate, checkers::Severity::safety,
                                        "property", "the predicate of the test is true",
                                        "docs/guides/testing/properties.md"};

CheckResult cannot_check(const std::string& why) {
  return {.text = "the property cannot be checked: " + why};
}

pid_t test_process = 0;  // The process in which the test framework runs.

// In a forked process, resets the signal handlers and silences stdout. Otherwise the test framework
// would report the child's failed assertion or crash as the test's own.
void leave_test_framework() {
  if (::getpid() == test_process) return;
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGINT, SIGTERM})
    std::signal(signal, SIG_DFL);
  const bool silent = std::freopen("/dev/null", "w", stdout) != nullptr;
  ENSURE(silent);
}

/// Returns the failure message for one seed, or an empty string if the seed passes. The message is
/// prefixed with 'm' for a misuse or a run without a verdict, or 'p' for a failure of the
/// predicate.
std::string complaint_about(const Scenario& scenario, std::uint64_t seed) {
  const harness::RunResult run = harness::run_scenario(scenario, seed);
  // Any other finding counts only if the predicate has recorded operations.
  std::string unchecked;
  for (const checkers::Finding& finding : run.findings) {
    if (finding.anomaly != harness::failure::predicate && run.objects.empty()) continue;
    const std::string text = to_text(finding.sentence, run.history.names);
    if (finding.anomaly != checkers::anomaly::not_checked)
      return (finding.variant == misuse ? "m" : "p") + text;
    unchecked = "m" + text;
  }
  return unchecked;
}

struct SeedSearch {
  std::uint64_t passed = 0;
  std::uint64_t seed = 0;  // The first seed that fails.
  std::string complaint{};
  bool is_misuse = false;
};

/// Finds the lowest failing seed. Workers finish out of order, so the search continues until all
/// lower seeds have passed.
SeedSearch search(const Scenario& scenario, harness::SeedRange seeds, unsigned jobs) {
  SeedSearch found;
  std::set<std::uint64_t> early;  // Seeds that passed while an earlier seed is still running.
  const auto take = [&](std::uint64_t seed, const std::string& response) {
    if (response.empty()) {
      for (early.insert(seed); early.erase(seeds.first + found.passed) > 0;) ++found.passed;
    } else if (found.complaint.empty() || seed < found.seed) {
      found = {found.passed, seed, response.substr(1), response.front() == 'm'};
    }
  };

  const auto done = [&] {
    return found.passed == (found.complaint.empty() ? seeds.size() : found.seed - seeds.first);
  };
  const auto work = [&](std::uint64_t seed) { return complaint_about(scenario, seed); };
  const auto crashed = [&](std::uint64_t seed, const std::string& how) { take(seed, "p" + how); };

  if (jobs > 0) {
    harness::run_in_workers(
        seeds, jobs, work,
        {.on_result = take, .on_crash = crashed, .on_tick = [] {}, .enough = done, .quiet = true});
  }
  for (std::uint64_t seed = seeds.first; jobs == 0 && !done(); ++seed) take(seed, work(seed));
  return found;
}

Result<harness::Shrunk> shrink_in_time(const Scenario& scenario, std::uint64_t seed,
                                       const CheckOptions& options) {
  if (options.shrink_for <= Duration{}) return Error(Errc::cancelled, "shrink_for is 0");
  const auto deadline = std::chrono::steady_clock::now() + options.shrink_for;
  harness::ShrinkOptions shrinking;
  shrinking.jobs = std::max(options.jobs, 1u);
  shrinking.stop = [&] { return std::chrono::steady_clock::now() >= deadline; };
  return harness::shrink(scenario, seed, shrinking);
}

CheckResult describe_failure(const Scenario& scenario, const SeedSearch& found,
                             const CheckOptions& options) {
  CheckResult result{
      .text = fmt::format("the property fails with seed {}: {}\n", found.seed, found.complaint)};
  harness::Shrunk& small = result.counterexample.emplace();
  if (Result<harness::Shrunk> shrunk = shrink_in_time(scenario, found.seed, options)) {
    small = *std::move(shrunk);
    small.scenario.expect = {};  // The test itself states what it expects.
    small.scenario.tolerate = scenario.tolerate;
    result.complaint = search(small.scenario, {small.seed, small.seed}, 1).complaint;
    result.text += fmt::format("shrunk from {} faults to {} in {} runs{}: {}\n",
                               small.faults_before, small.scenario.faults.size(), small.runs,
                               small.minimal ? "" : ", until time ran out", result.complaint);
    for (const std::string& need : small.needs) result.text += "  " + need + "\n";
  } else {
    small.scenario = harness::sample(scenario, found.seed).scenario;
    small.seed = found.seed;
    result.complaint = found.complaint;
    result.text += "not shrunk: " + shrunk.error().detail + "\n";
  }

  result.text +=
      fmt::format("to replay it, check this scenario with the seeds {{{0}, {0}}}:\n\n{1}",
                  small.seed, harness::write_scenario(small.scenario));
  if (options.out.empty()) return result;

  const Result<harness::Failure> reported =
      harness::investigate({.scenario = small.scenario,
                            .seed = small.seed,
                            .command = "give this scenario and seed to the test",
                            .needs = small.needs},
                           {.out = options.out});
  // Write this line as a comment, because the text ends with a scenario that the user will copy.
  result.text += reported ? "# report: " + options.out + "/report.html\n"
                          : "# no report: " + reported.error().detail + "\n";
  return result;
}

/// Adapts a predicate to the `System` interface. The predicate builds its own world and nodes.
class PredicateSystem final : public harness::System, public harness::Reporting {
 public:
  PredicateSystem(WorldPredicate predicate, reports::Decoder decoder)
      : predicate_(std::move(predicate)), decoder_(std::move(decoder)) {}

  harness::Spec default_spec() const override { return harness::Spec(Nodes()); }
  harness::Topology topology(const Scenario& scenario) const override {
    return {scenario.spec.as<Nodes>().servers, scenario.spec.as<Nodes>().clients};
  }
  void check(const Scenario& scenario, harness::Problems& problems) const override {
    const Nodes& nodes = scenario.spec.as<Nodes>();
    if (nodes.servers.empty()) problems.add("system.servers", "expected at least one name");
    if (!scenario.steps.empty())
      problems.add("step", "a predicate runs its own world: use [[fault]], or write a System");
    problems.nodes_are_unknown = nodes.servers.empty();
    std::set<std::string_view> taken{"",        "servers",      "all servers",
                                     "clients", harness::actor, harness::subject};
    for (const auto* names : {&nodes.servers, &nodes.clients}) {
      for (const std::string& name : *names) {
        if (!taken.insert(name).second) problems.add("system", "the name '" + name + "' is taken");
      }
    }
  }
  std::unique_ptr<harness::Deployment> deploy(harness::Run&) const override {
    return std::make_unique<CheckedByPredicate>();
  }
  reports::Decoder decoder() const override { return decoder_; }

  harness::RunResult run(const harness::SampledScenario& sampled,
                         const harness::RunOptions& options) const override {
    Faults faults(sampled, options);
    std::optional<checkers::Finding> finding =
        finding_of([&] { return predicate_(world_options_of(sampled, options), faults); });

    if (faults.misuse().empty()) return std::move(faults).result(std::move(finding));
    const std::string said =
        finding ? "; it said: " + to_text(finding->sentence, checkers::Names()) : "";
    harness::RunResult result;
    result.findings = {
        *finding_of([&] { return PredicateResult(std::string(misuse), faults.misuse() + said); })};
    return result;
  }

 private:
  struct Nodes {
    harness::NodeNames servers;
    harness::NodeNames clients;

    friend void describe(harness::Fields& fields, Nodes& nodes) {
      fields.table("system", harness::fixed).add("servers", nodes.servers);
      fields.table("system").add("clients", nodes.clients);
    }
  };
  struct CheckedByPredicate final : harness::Deployment {
    void check() override {}
  };

  const WorldPredicate predicate_;
  const reports::Decoder decoder_;
};

}  // namespace

std::ostream& operator<<(std::ostream& out, const CheckResult& result) {
  return out << result.text;
}

std::optional<checkers::Finding> finding_of(const std::function<PredicateResult()>& predicate) {
  leave_test_framework();
  PredicateResult check_outcome(true);
  try {
    check_outcome = predicate();
  } catch (const std::exception& error) {
    check_outcome = {"exception", std::string("an exception: ") + error.what()};
  } catch (...) {
    check_outcome = {"exception", "an exception, or an assertion of the test framework"};
  }
  if (check_outcome.complaint.empty()) return std::nullopt;
  return checkers::Finding{.anomaly = std::string(harness::failure::predicate),
                           .sentence = check_outcome.complaint,
                           .variant = check_outcome.variant};
}

CheckResult check_runs(const harness::System& checked, const harness::System& plain,
                       const Given& given, harness::SeedRange seeds, const CheckOptions& options) {
  checkers::register_rules({&predicate_rule, 1});
  test_process = ::getpid();

  const auto* stated = std::get_if<Scenario>(&given);
  const std::string text = stated != nullptr ? harness::write_scenario(*stated)
                                             : std::string(std::get<std::string_view>(given));
  const auto [scenario, problems, notes] = harness::read_scenario(checked, text, "property");

  std::string lines;
  for (const harness::Problem& problem : problems) lines += to_string(problem, "scenario") + "\n";
  if (!lines.empty()) return cannot_check(lines);
  if (seeds.first > seeds.last || seeds.last == UINT64_MAX)
    return cannot_check("expected seeds as {first, last}");

  const SeedSearch found = search(scenario, seeds, options.jobs);
  if (found.passed == seeds.size())
    return {.holds = true, .text = fmt::format("the property holds for {} seeds", found.passed)};
  if (found.complaint.empty()) return cannot_check("no process could be started");
  if (found.is_misuse) return cannot_check(found.complaint);
  CheckResult result = describe_failure(scenario, found, options);
  result.counterexample->scenario.system = &plain;
  return result;
}

CheckResult check_property(const Given& given, harness::SeedRange seeds,
                           const WorldPredicate& predicate, const CheckOptions& options) {
  static const PredicateSystem plain([](const sim::Options&, Faults&) { return true; },
                                     reports::decode_as_bytes);
  return check_runs(PredicateSystem(predicate, options.decoder), plain, given, seeds, options);
}

}  // namespace faultline::property
