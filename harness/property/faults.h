// Faults: does the faults of one drawn scenario to a world that a predicate has built.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/run/run.h"

namespace faultline::property {

class Faults {
 public:
  /// Requires: both outlive this.
  Faults(const harness::DrawnScenario& drawn, const harness::RunOptions& options) : drawn_(drawn), options_(options) {}

  /// Runs `world` for the scenario's duration, while its faults strike the nodes that [system] names. Those in force at the end
  /// take their course. Requires: called once; `world` does not run after this object has gone.
  void run(sim::World& world);
  /// Ends all faults, and starts each node of the [system] that is down, as soon as the world runs on.
  void heal();

  const harness::Scenario& scenario() const { return drawn_.scenario; }
  /// Why no fault could strike; empty after a run() that went well.
  const std::string& misuse() const { return misuse_; }
  /// The run up to the end of its faults, with what the predicate has found. Requires: misuse() is empty.
  harness::RunResult result(std::optional<checkers::Finding> finding) &&;

 private:
  const harness::DrawnScenario& drawn_;
  const harness::RunOptions& options_;
  std::optional<harness::Run> run_;
  std::unique_ptr<harness::Deployment> deployment_;
  std::string misuse_ = "the predicate did not call faults.run(world)";
};

}  // namespace faultline::property
