// Reads the keys of a step, and checks them against the scenario and the steps before it. A
// scenario's list and a driver's steps pass through the same reader. docs/reference/steps.md has
// the rules.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/result.h"
#include "harness/scenario/scenario.h"
#include "harness/steps/performer.h"

namespace faultline::harness {

/// What a step does.
namespace planned {

/// One of System::step_kinds().
struct Operation {
  const StepKind* kind = nullptr;
  Spec arguments;
};
struct Wait {
  Duration length{};
};
struct Heal {
  std::string of;  // An empty name means all faults.
};
struct Await {
  std::string of;
};
/// A model has rejected the outcomes so far.
struct Reject {
  std::string text;
  std::string outcome;  // The last one, for people.
  std::string digest;   // Of all steps so far, with their outcomes.
};

}  // namespace planned

using StepPlan = std::variant<planned::Operation, FaultSpec, planned::Wait, planned::Heal,
                              planned::Await, planned::Reject>;

class StepReader {
 public:
  explicit StepReader(Scenario scenario);

  /// Reads `step` as the next one. Returns: nothing if it has added to `problems`.
  std::optional<StepPlan> read(const ScenarioStep& step, Problems& problems) const;
  /// Counts `step` as performed, so that later ones can name it and build on it. `plan` is what
  /// read() has returned.
  void pass(const ScenarioStep& step, const std::optional<StepPlan>& plan);
  /// Returns the index of the step with this `as`. Requires: read() has accepted the name.
  std::size_t index_of(const std::string& name) const { return names_.at(name).index; }

 private:
  struct Earlier {
    std::size_t index = 0;
    bool is_fault = false;
  };

  std::optional<StepPlan> read_keys(const ScenarioStep& step, const Source& source) const;
  void check_name(const Source& name, bool takes_name) const;
  void check_reference(const std::string& name, bool needs_fault, const Source& source) const;
  void check_fault_step(const FaultSpec& fault, const Source& source) const;

  // It has what the steps so far add, whatever their outcomes, because a list has no outcomes.
  Scenario scenario_;
  const std::vector<const StepKind*> kinds_;
  std::map<std::string, Earlier> names_;
  std::size_t count_ = 0;
};

/// Checks the list of a scenario.
void check_steps(const Scenario& scenario, Problems& problems);
/// Checks the list again, after the scenario has got other servers. Errors: unsupported.
Result<> check_fitted_steps(const Scenario& scenario);

/// Returns the kinds that every system has, besides the faults.
std::vector<const StepKind*> common_step_kinds();
ScenarioStep step_of(const planned::Reject& rejection);
bool is_rejection(const ScenarioStep& step);
/// Returns the only step of a driver that has performed none. Without it, the scenario's clients
/// would work on their own.
ScenarioStep idle_step();

/// Returns the value of `as`, or an empty string.
std::string name_of(const ScenarioStep& step);
/// Returns the fault that `step` states, if it is one. Requires: the reader has accepted it.
std::optional<FaultSpec> fault_of(const System& system, const ScenarioStep& step);
/// Gives the fault of a step the `for` and the `restart_after` that it does not state.
void last_until_healed(FaultSpec& fault);
/// Returns the faults of the scenario, followed by those that its steps state.
std::vector<FaultSpec> all_faults_of(const Scenario& scenario);
/// Removes the steps that `out` marks, and those that heal or await them.
void erase_steps(std::vector<ScenarioStep>& steps, std::vector<bool> out);
/// Calls `change` for each step that is a fault, and removes those for which it returns false.
void change_fault_steps(Scenario& scenario, const std::function<bool(FaultSpec& fault)>& change);

}  // namespace faultline::harness
