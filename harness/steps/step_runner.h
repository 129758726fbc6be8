// StepRunner performs the steps of one run: first those of the scenario, and then those of a
// driver. It treats both alike, so a driver's recorded steps replay event for event.
//
// A driver's faults are not known in advance. So the run has its own copy of the scenario, to whose
// faults each fault is appended when its step comes. A monitor that excuses something after a
// certain fault must therefore look at Scenario::faults when it checks, and not when it is made.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/steps/driver.h"
#include "harness/steps/step_reader.h"

namespace faultline::harness {

class StepRunner {
 public:
  /// Requires: `options` outlives this object, and this object outlives the run's processes.
  StepRunner(SampledScenario sampled, const RunOptions& options);

  // --- for System::run() ---

  /// Returns the scenario for the Run.
  const SampledScenario& sampled() const { return sampled_; }
  /// Runs the workload. Requires: the set-up has succeeded.
  void work(Run& run, Deployment& deployment);
  bool is_discarded() const { return is_discarded_; }
  /// Reports a run whose steps have left nothing to check. Call it after Deployment::check().
  void check();

  // --- for a Driver ---

  /// Errors: invalid_argument, if the step is wrong. Nothing has happened then.
  Result<> perform(const ScenarioStep& step);
  void reject(const std::string& text);
  void discard();
  const std::vector<PerformedStep>& performed() const { return performed_; }
  const Run& run() const { return *run_; }

 private:
  /// What later steps need to know of a step.
  struct Progress {
    std::optional<StepOutcome> end{};
    Duration timeout{};
    std::optional<std::size_t> fault{};  // Its index in the scenario's faults.
  };

  void perform_listed(const ScenarioStep& step);
  void carry_out(const ScenarioStep& step, const StepPlan& plan);
  void record(const ScenarioStep& step, const std::optional<StepPlan>& plan);
  void begin(const ScenarioStep& step, const planned::Operation& operation);
  StepOutcome inject(const ScenarioStep& step, FaultSpec fault);
  void heal(const planned::Heal& healing);
  void repeat_verdict(const planned::Reject& rejection);
  const StepOutcome& await(std::size_t index);
  void pass_time(Duration length);
  void cover(Duration length);
  void tell(const std::string& kind, const std::string& text) const;
  std::string digest() const;

  const RunOptions& options_;
  SampledScenario sampled_;
  StepReader reader_;
  Run* run_ = nullptr;
  Nemesis* nemesis_ = nullptr;
  StepPerformer* performer_ = nullptr;
  std::vector<PerformedStep> performed_;
  std::deque<Progress> progress_;              // By the index of the step.
  std::map<std::string, int> faults_by_text_;  // How often each fault has been stated.
  std::uint64_t digest_ = 0;
  std::uint64_t operations_done_ = 0;
  bool is_driven_ = false;  // Whether the list has ended, and a driver has taken over.
  bool is_discarded_ = false;
};

}  // namespace faultline::harness
