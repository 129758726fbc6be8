// The measures of a [[property]] that clients can see: latencies, throughput and the lag of consumers, from the history.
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
  Time workload_end{};                // consumers stop there
  std::vector<std::string> topics{};  // empty: all

  bool covers(const std::string& topic) const;
};

/// Empty for the measures that a history does not show.
std::vector<MeasureSample> client_samples(Measure measure, const checkers::LogHistory& history, const MeasuredSpan& span);

}  // namespace faultline::harness
