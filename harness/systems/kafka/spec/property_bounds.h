// The bounds of a [[property]]: whether they make sense, and whether the samples of a run keep them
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
  std::int64_t value = 0;  // nanoseconds or records
  checkers::Subject partition{};
};

/// Whether the samples of `measure` are nanoseconds. Other measures count records.
bool measures_time(Measure measure);

/// In the unit of the samples.
struct Bounds {
  explicit Bounds(const Property& property);
  /// By how much `value` is beyond a bound; at most zero if it keeps both.
  std::int64_t excess(std::int64_t value) const;

  std::int64_t most;
  std::int64_t least;
};

/// The samples of one property. Their times count from the start of the run.
using OnSamples = std::function<void(const Property& property, std::span<const MeasureSample> samples)>;

void check_properties(const Scenario& scenario, Problems& problems);

/// "property-broken" with the worst sample; "vacuous" if there is none. Requires: the property has no problems.
std::optional<checkers::Finding> judge_samples(const Property& property, const std::vector<MeasureSample>& samples);

}  // namespace faultline::harness
