// The rules of `faultline health`: a pure function that derives a cluster's problems from what the
// cluster has reported.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/health/observation.h"

namespace faultline::health {

enum class Severity : std::uint8_t {
  critical,  // Clients are affected now.
  warning,   // Clients will be affected after one more failure, or after some time.
};

struct Problem {
  std::string_view id;  // A stable identifier for scripts, such as "offline_partitions".
  Severity severity = Severity::warning;
  std::string what;
  std::string fix;
  std::vector<std::int32_t> nodes;         // The nodes to which the fix applies.
  std::vector<TopicPartition> partitions;  // All affected partitions.
};

/// Returns the problem to report when a cluster or an ensemble has two different histories.
Problem other_history(const std::string& what);

/// Returns critical problems first, and causes before their effects. Each partition is listed only
/// under its worst state.
std::vector<Problem> diagnose(const Observation& seen);

}  // namespace faultline::health
