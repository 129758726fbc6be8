// Faults: does the faults of one drawn scenario to a world that its user has built, with the nemesis that strikes the brokers.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "harness/faults/nemesis.h"
#include "harness/scenario/scenario.h"
#include "sim/world.h"

namespace faultline::property {

class Faults {
 public:
  /// Requires: `drawn` has a [system], was drawn (harness/scenario/draw.h), and outlives this. run() shows the world to `observe` first.
  Faults(const harness::Scenario& drawn, std::uint64_t seed, std::function<void(sim::World&)> observe = {})
      : scenario_(drawn), seed_(seed), observe_(std::move(observe)) {}

  /// Runs `world` for the scenario's duration, while its faults strike the nodes that [system] names. Those in force at the end
  /// take their course. Requires: called once; `world` does not run after this object has gone.
  void run(sim::World& world);
  /// Ends all faults, and starts each node of the [system] that is down, as soon as the world runs on.
  void heal();

  const harness::Scenario& scenario() const { return scenario_; }
  /// The faults that the world does not list. Requires: run() went well.
  const std::vector<harness::Nemesis::Interval>& unlisted() const { return nemesis_->unlisted(); }
  /// Why no fault could strike; empty after a run() that went well.
  const std::string& misuse() const { return misuse_; }

 private:
  const harness::Scenario& scenario_;
  const std::uint64_t seed_;
  const std::function<void(sim::World&)> observe_;
  std::unique_ptr<harness::Nemesis> nemesis_;
  std::string misuse_ = "the predicate did not call faults.run(world)";
};

}  // namespace faultline::property
