// Computes the client-visible measures of a [[property]] from the history: latencies, throughput
// and consumer lag.
#pragma once

#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/systems/kafka/spec/property_bounds.h"

namespace faultline::harness {

/// The period and the topics that a property covers. Times use the history's clock.
struct MeasuredSpan {
  Time from{};
  Time until{};
  Time workload_end{};                // Consumers stop at this time.
  std::vector<std::string> topics{};  // An empty list means all topics.

  bool covers(const std::string& topic) const;
};

/// Returns no samples for a measure that cannot be computed from a history.
std::vector<MeasureSample> client_samples(Measure measure, const checkers::LogHistory& history,
                                          const MeasuredSpan& span);

}  // namespace faultline::harness
