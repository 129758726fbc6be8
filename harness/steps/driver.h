// A Driver performs the steps that a test chooses while a run goes on, and records them. So every
// failure is a scenario that `run`, `why` and the report take.
//
//   const DrivenRun run = drive(scenario, seed, [](Driver& driver) {
//     const StepOutcome sent = driver.perform(step("send", {{"client", "writer"}, {"topic",
//     "t"}})); if (sent.kind != StepOutcome::Kind::done) driver.fail("a healthy cluster refused a
//     record");
//   });
//
// docs/reference/steps.md has the kinds of steps. harness/property/state_machine.h adapts a driver
// to RapidCheck.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/run/run.h"
#include "harness/steps/performer.h"
#include "harness/steps/step_values.h"

namespace faultline::harness {

class StepRunner;

struct PerformedStep {
  ScenarioStep step;
  std::optional<StepOutcome> outcome;  // An operation with `as` has none. Its `await` has it.
  Duration at{};                       // When it returned, from the start of the workload.
};

/// The test has asked for a step that is wrong in any state. The text names it, and says the fix.
class WrongStep : public std::invalid_argument {
 public:
  using std::invalid_argument::invalid_argument;
};

class Driver {
 public:
  explicit Driver(StepRunner& runner) : runner_(runner) {}

  /// Runs the world until the step has ended. An operation with `as` is only started, and is
  /// `unknown` so far. Throws: WrongStep, after which the run can go on.
  StepOutcome perform(ScenarioStep step);
  /// Records that the test's model rejects the outcomes so far. That is the finding
  /// `model-violated`, with this text.
  void fail(const std::string& text);
  /// Lets the run end without healing and checks. Its result is then empty, and no step may follow.
  void discard();

  /// Returns the steps so far, beginning with those of the scenario.
  const std::vector<PerformedStep>& steps() const;
  const Topology& topology() const;
  const Scenario& scenario() const;

 private:
  StepRunner& runner_;
};

struct DrivenRun {
  RunResult result;
  Scenario scenario;  // It lists the steps, and repeats the run with the same seed.
  std::vector<PerformedStep> steps;
};

/// Makes one run, whose steps `choose` performs after those of the scenario. It is not called if
/// the system does not become ready. An exception of `choose` discards the run, and is rethrown.
/// Requires: problems_of(scenario) is empty.
DrivenRun drive(const Scenario& scenario, std::uint64_t seed,
                const std::function<void(Driver& driver)>& choose, RunOptions options = {});

/// Returns the settings with which `text` is read as the scenario of a driver.
std::vector<std::string> settings_for_driver(std::string_view text,
                                             std::vector<std::string> settings = {});
/// Returns whether a driven run has omitted something that `scenario` states and requires.
bool is_incomplete(const Scenario& scenario, const std::vector<Omission>& omissions);
/// Returns whether a finding of this rule only says that the run was too short for its checks.
bool proves_nothing(std::string_view rule);
/// Returns the scenario that lists the steps. `omissions` are those of their run.
Scenario with_steps(Scenario scenario, const std::vector<PerformedStep>& steps,
                    const std::vector<Omission>& omissions = {});

/// The width to which an outcome is cut in a line for people.
inline constexpr std::size_t outcome_columns = 120;
EnumNames<StepOutcome::Kind> names_of(StepOutcome::Kind);
/// Returns a text such as "done {offset = 3}" or "failed: NOT_ENOUGH_REPLICAS".
std::string outcome_text(const StepOutcome& outcome, std::size_t columns_max = SIZE_MAX);
/// Returns a line for each step, with its outcome.
std::string steps_text(const std::vector<PerformedStep>& steps);

}  // namespace faultline::harness
