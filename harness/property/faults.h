// Faults injects the faults of one sampled scenario into a world that a predicate has built.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/linearizable_history.h"
#include "harness/run/run.h"
#include "harness/run/total_queue_history.h"

namespace faultline::property {

class Faults {
 public:
  /// Requires: both arguments outlive this object.
  Faults(const harness::SampledScenario& sampled, const harness::RunOptions& options)
      : sampled_(sampled), options_(options) {}

  /// Returns a recorder for the operations of the clients of `world`. The property fails if they
  /// are not linearizable, or if none succeeds. The recorder outlives the world.
  template <class Model>
  harness::LinearizableHistory<Model>& history(sim::World& world, Model model = {}) {
    const auto recorder =
        std::make_shared<harness::LinearizableHistory<Model>>(run_in(world), std::move(model));
    checks_.emplace_back([recorder] { recorder->check(); });
    return *recorder;
  }
  /// Like history(), for a queue that delivers each acknowledged message at least once.
  harness::TotalQueueHistory& total_queue_history(sim::World& world) {
    const auto recorder = std::make_shared<harness::TotalQueueHistory>(run_in(world));
    checks_.emplace_back([recorder] { recorder->check(); });
    return *recorder;
  }

  /// Runs `world` for the scenario's duration, while the faults hit the nodes that [system] names.
  /// Faults that are still active at the end continue as scheduled. Requires: called once; `world`
  /// does not run after this object is destroyed.
  void run(sim::World& world);
  /// Ends all faults, and starts each node of the [system] that is down, as soon as the world runs
  /// again.
  void heal();

  const harness::Scenario& scenario() const { return sampled_.scenario; }
  /// Returns why no fault could be injected. The text is empty after a successful run().
  const std::string& misuse() const { return misuse_; }
  /// Returns the result of the run up to the end of run(), including the predicate's `finding`.
  /// Requires: misuse() is empty.
  harness::RunResult result(std::optional<checkers::Finding> finding) &&;

 private:
  harness::Run& run_in(sim::World& world);

  const harness::SampledScenario& sampled_;
  const harness::RunOptions& options_;
  std::optional<harness::Run> run_;
  std::unique_ptr<harness::Deployment> deployment_;
  std::vector<std::function<void()>> checks_;  // Each owns a recorder.
  std::string misuse_ = "the predicate did not call faults.run(world)";
};

}  // namespace faultline::property
