// Validates the bounds of a [[property]], and checks the samples of a run against them
// (docs/testing/properties.md).
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <span>
#include <vector>

#include "checkers/verdict.h"
#include "harness/scenario/document.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

struct MeasureSample {
  static constexpr std::int64_t endless = std::numeric_limits<std::int64_t>::max();

  Time from{};
  Time until{};
  std::int64_t value = 0;  // The value in nanoseconds or in records.
  checkers::Subject partition{};
};

/// Whether the samples of `measure` are nanoseconds. Other measures count records.
bool measures_time(Measure measure);

/// Whether `measure` is sampled inside the brokers. Other measures come from the history.
inline bool is_sampled_in_cluster(Measure measure) {
  return measure == Measure::replica_lag || measure == Measure::time_without_leader;
}

/// A property's bounds, in the unit of its samples.
struct Bounds {
  explicit Bounds(const Property& property);
  /// Returns how far `value` is outside the bounds. The result is zero or negative if it is within
  /// them.
  std::int64_t excess(std::int64_t value) const;

  std::int64_t most;
  std::int64_t least;
};

/// Receives the samples of one property. Their times count from the start of the run.
using OnSamples =
    std::function<void(const Property& property, std::span<const MeasureSample> samples)>;

void check_properties(const Scenario& scenario, Problems& problems);

/// Reports a violated bound as "property-broken" with the worst sample, or "vacuous" if there are
/// no samples. Requires: the property has no problems.
std::optional<checkers::Finding> check_samples(const Property& property,
                                               const std::vector<MeasureSample>& samples);

}  // namespace faultline::harness
