#include "harness/property/examples.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "harness/scenario/scenario_file.h"
#include "harness/why/investigate.h"

namespace faultline::property {
namespace {

// Returns nothing if the example is valid.
std::optional<std::string> reason_for_no_verdict(const harness::Scenario& scenario,
                                                 const harness::RunResult& result) {
  if (result.verdict() == harness::RunResult::Outcome::valid) {
    for (const harness::Omission& omission : result.omissions)
      if (is_incomplete(scenario, {omission})) return omission.what;
    return std::nullopt;
  }
  const auto finding =
      std::ranges::find_if(result.findings, harness::proves_nothing, &checkers::Finding::anomaly);
  if (finding != result.findings.end()) return to_text(finding->sentence, result.history.names);
  if (const auto* unchecked = result.unchecked_clients()) return unchecked->reason;
  return std::string(to_string(result.verdict()));
}

std::string program_that_replays(const harness::System& system) {
  const std::string_view installed = system.catalog().program;
  return installed.empty() ? program_invocation_name : std::string(installed);
}

}  // namespace

MachineExamples::MachineExamples(const harness::System& system, std::string_view scenario,
                                 MachineOptions options)
    : options_(std::move(options)) {
  harness::ReadScenario read =
      harness::read_scenario(system, scenario, "machine", harness::settings_for_driver(scenario));
  scenario_ = std::move(read.scenario);
  scenario_.bugs.append_range(options_.bugs);
  if (read.problems.empty()) read.problems = problems_of(scenario_);
  for (const harness::Problem& problem : read.problems)
    problems_ += to_string(problem, "scenario") + "\n";
  if (!problems_.empty()) return;
  if (const Result<> ready = system.hosting().prepare(scenario_); !ready)
    problems_ = ready.error().detail;
}

bool MachineExamples::passes(std::uint64_t seed,
                             const std::function<void(harness::Driver&)>& machine) {
  last_seed_ = seed;
  last_steps_.clear();
  bool has_begun = false;
  harness::DrivenRun run = harness::drive(scenario_, seed, [&](harness::Driver& driver) {
    has_begun = true;
    try {
      machine(driver);
    } catch (...) {
      last_steps_ = driver.steps();
      throw;
    }
  });

  const std::optional<std::string> no_verdict = reason_for_no_verdict(scenario_, run.result);
  // Many examples are too short to prove anything, and a loss may be what the scenario expects.
  std::vector<checkers::Finding>& findings = run.result.findings;
  std::erase_if(findings, [&](const checkers::Finding& finding) {
    return (has_begun && harness::proves_nothing(finding.anomaly)) ||
           scenario_.expect.names(finding.anomaly) || (failed_ && finding.anomaly != failed_->rule);
  });
  if (findings.empty()) {
    ++(no_verdict ? without_verdict_[*no_verdict] : valid_);
    steps_ += run.steps.size();
    return true;
  }

  const auto of_model =
      std::ranges::find(findings, checkers::anomaly::model_violated, &checkers::Finding::anomaly);
  const checkers::Finding& shown = of_model != findings.end() ? *of_model : findings.front();
  failed_ = {shown.anomaly, to_text(shown.sentence, run.result.history.names), seed,
             std::move(run.steps)};
  return false;
}

bool MachineExamples::passes_with_exception(const std::string& what) {
  if (failed_ && !failed_->rule.empty()) return true;
  failed_ = {"", what, last_seed_, last_steps_};
  return false;
}

CheckResult MachineExamples::result(std::uint64_t generator_seed,
                                    const std::string& gave_up) const {
  const std::string why_not = problems_.empty() ? gave_up : problems_;
  if (!failed_ && !why_not.empty()) return {.text = "the machine cannot be checked: " + why_not};

  std::uint64_t vacuous = 0;
  for (const auto& [reason, count] : without_verdict_) vacuous += count;
  const auto commonest =
      std::ranges::max_element(without_verdict_, {}, [](const auto& one) { return one.second; });
  const std::string because = vacuous == 0 ? "" : " (commonest reason: " + commonest->first + ")";
  if (!failed_ && valid_ == 0)
    return {.text =
                "the machine has tested nothing: no example did enough for a verdict" + because};
  if (!failed_)
    return {
        .holds = true,
        .text = fmt::format(
            "the machine holds for {} examples with {} steps{}", valid_ + vacuous, steps_,
            vacuous == 0 ? ""
                         : fmt::format("; {} of the examples had no verdict{}", vacuous, because))};

  CheckResult failure{.complaint = failed_->text};
  failure.text = fmt::format("the machine fails after these steps:\n{}{}: {}\n",
                             harness::steps_text(failed_->steps),
                             failed_->rule.empty() ? "an exception" : failed_->rule, failed_->text);
  harness::Shrunk& smallest = failure.counterexample.emplace();
  smallest.scenario = with_steps(scenario_, failed_->steps);
  smallest.seed = failed_->seed;
  smallest.rule = failed_->rule;
  failure.text += fmt::format("to generate them again, pass .seed = {}", generator_seed);
  if (options_.out.empty() || failed_->rule.empty()) return failure;

  const Result<harness::Failure> reported =
      harness::investigate({.scenario = smallest.scenario,
                            .seed = smallest.seed,
                            .rule = smallest.rule,
                            .program = program_that_replays(*scenario_.system)},
                           {.out = options_.out});
  failure.text += reported ? "; report: " + options_.out + "/report.html"
                           : "; no report: " + reported.error().detail;
  return failure;
}

}  // namespace faultline::property
