// Checks a run against the [[property]] tables of its scenario. The monitor samples leaders and
// replica lag, which are visible only inside the cluster. The other measures come from the history
// (checkers/log/bounds.h).
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "checkers/log/bounds.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Receives the samples of one property. Their times count from the start of the workload.
using OnSamples =
    std::function<void(const Property& property, std::span<const checkers::MeasureSample> samples)>;

class PropertyMonitor {
 public:
  explicit PropertyMonitor(RunState& state) : state_(state) {}

  /// Call this when the workload begins.
  void start();
  /// Adds the findings about the cluster to the RunState. Requires: start().
  void check();
  /// Passes on the samples of all measures. Requires: the run's history has been checked.
  void show_samples(const OnSamples& on_samples) const;

 private:
  struct Watch {
    const Property* property;
    checkers::MeasureBound bound;
    std::vector<checkers::MeasureSample> samples{};
    std::map<TopicPartition, Time> led_at{};  // The last time at which each partition had a leader.
  };

  void sample(Watch& watch);

  RunState& state_;
  std::vector<Watch> watches_;
};

}  // namespace faultline::harness
