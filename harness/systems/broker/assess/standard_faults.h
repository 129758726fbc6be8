// The standard faults of an assessment: the rows of its table.
//
// A steady load runs all the time. At the moment of a fault, a burst from extra producers adds a
// few thousand records a second, and the followers lag by a few milliseconds. This models a busy
// cluster, which always has writes in flight when a fault hits.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness::assess {

/// How long a node is unavailable. This is longer than Kafka's default session and request
/// timeouts.
inline constexpr Duration fault_time = 60s;
/// How long each server is down in a rolling restart.
inline constexpr Duration restart_time = 5s;

/// One of the faults that make up a row.
struct FaultStep {
  FaultKind kind;
  /// The target, in scenario syntax. If it ends in "orders-", the seed selects a partition number
  /// to append.
  std::string_view node;
  Duration after{};  // The delay after the first step.
  Duration lasts = fault_time;
  std::string_view when{};  // The probe that the step waits for, if any.
};

struct StandardFault {
  /// A cluster can keep serving during the first four shapes. `sequence` and `all` may leave too
  /// few servers for that.
  enum class Shape : std::uint8_t { none, single, rack, rolling_restart, sequence, all };

  std::string name;   // Used in file names and JSON: "kill-leader".
  std::string title;  // A human-readable title, such as "leader killed".
  Shape shape;
  std::vector<FaultStep> steps{};
  bool is_compared =
      false;  // docs/concepts/fidelity.md compares this fault with real Apache Kafka.
  /// With an odd seed, the fault hits this node instead, just after a member has sent a commit. If
  /// empty, no run targets a commit.
  std::string_view node_at_commit{};

  bool allows_failover() const { return shape != Shape::all && shape != Shape::sequence; }
  bool has_step(FaultKind kind) const;
  bool hits_controller() const;
};

std::span<const StandardFault> standard_faults();

/// Returns the faults for hunt_combinations(). Each combines two or three overlapping faults, in
/// any order. At most one of them destroys unsynced data, because Kafka promises nothing beyond
/// that. The combinations are named "hunt-1", "hunt-2" and so on, and are the same in each call.
std::span<const StandardFault> fault_combinations();

/// Returns `model` with the fault added at a moment that depends on the seed. Returns nothing if
/// the cluster has no such node or link.
std::optional<Scenario> with_fault(Scenario model, const StandardFault& fault, std::uint64_t seed);

}  // namespace faultline::harness::assess
