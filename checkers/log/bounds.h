// Checks a bound on a measure, and takes the samples that a history shows: latencies, throughput
// and consumer lag (docs/guides/testing/properties.md).
#pragma once

#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/measure.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

struct MeasureSample {
  static constexpr std::int64_t endless = std::numeric_limits<std::int64_t>::max();

  Time from{};
  Time until{};
  std::int64_t value = 0;  // The value in nanoseconds or in records.
  Subject partition{};
  std::string reader{};  // For lag and end-to-end latency. Each reader must keep the bound.
};

struct MeasureBound {
  std::string label{};  // Begins the sentence of a finding.
  Measure measure = Measure::none;
  std::int64_t most = MeasureSample::endless;  // Both limits have the unit of the samples.
  std::int64_t least = 0;
  Ratio share{1, 1};  // The share of samples that must be within the limits.
  // These times use the history's clock.
  Time from{};
  Time until{};
  Time workload_end{};  // Consumers stop at this time.
  std::vector<PartitionIndex> partitions{};
  std::vector<std::int32_t> observers{};  // The processes whose reads are not a consumer's.

  /// Returns how far `value` is outside the limits. The result is zero or negative if it is within
  /// them.
  std::int64_t excess(std::int64_t value) const;
};

/// Returns no samples for a measure that cannot be computed from a history.
std::vector<MeasureSample> client_samples(const MeasureBound& bound, const LogHistory& history);

/// Reports a violated bound as "bound-exceeded" with the worst sample, or "vacuous" if there are
/// no samples.
std::optional<Finding> check_samples(const MeasureBound& bound,
                                     const std::vector<MeasureSample>& samples);

}  // namespace faultline::checkers
