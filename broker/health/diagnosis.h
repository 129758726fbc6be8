// The rules of `faultline health`: from what a cluster has told to what is wrong with it. A pure function.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/health/observation.h"

namespace faultline::health {

enum class Severity : std::uint8_t {
  critical,  // clients are affected now
  warning,   // they will be after one more failure, or after some time
};

struct Problem {
  std::string_view id;  // stable, for scripts: "offline_partitions"
  Severity severity = Severity::warning;
  std::string what;
  std::string remedy;
  std::vector<std::int32_t> nodes;         // that the remedy concerns
  std::vector<TopicPartition> partitions;  // all that are affected
};

/// The problem of a cluster or an ensemble with two histories.
Problem other_history(const std::string& what);

/// The critical problems first, and causes before their effects. Each partition is named under its worst state only.
std::vector<Problem> diagnose(const Observation& seen);

}  // namespace faultline::health
