// The standard faults of an assessment: the rows of its table.
//
// A steady load runs all the time. At the moment of a fault a burst of further producers adds some thousand records a second,
// and the followers fall some milliseconds behind, because a busy cluster always has writes under way when a fault strikes.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "harness/scenario/scenario.h"

namespace faultline::harness::assess {

/// How long a node is away. That is longer than Kafka's default timeouts of sessions and requests.
inline constexpr Duration fault_time = 60s;

struct StandardFault {
  enum class Shape : std::uint8_t { none, single, rack, all, last_replica, rolling_restart };

  std::string_view name;   // of files, and in JSON: "kill-leader"
  std::string_view title;  // for people: "leader killed"
  Shape shape;
  FaultKind kind = FaultKind::kill;
  std::string_view node{};
  bool is_compared = false;  // with real Apache Kafka, by docs/testing/fidelity.md
  Duration lasts = fault_time;

  /// Whether a cluster can go on serving while the fault lasts.
  bool allows_failover() const { return shape != Shape::all && shape != Shape::last_replica; }
};

std::span<const StandardFault> standard_faults();

/// `model` with the fault, at a moment that depends on the seed. Nothing if the cluster has no such node or link.
std::optional<Scenario> with_fault(Scenario model, const StandardFault& fault, std::uint64_t seed);

}  // namespace faultline::harness::assess
