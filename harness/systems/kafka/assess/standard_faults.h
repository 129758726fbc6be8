// The standard faults of an assessment: the rows of its table.
//
// A steady load runs all the time. At the moment of a fault a burst of further producers adds some thousand records a second,
// and the followers fall some milliseconds behind, because a busy cluster always has writes under way when a fault strikes.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness::assess {

/// How long a node is away. That is longer than Kafka's default timeouts of sessions and requests.
inline constexpr Duration fault_time = 60s;
/// How long each server is away in a rolling restart.
inline constexpr Duration restart_time = 5s;

/// One of the faults that make up a row.
struct FaultStep {
  FaultKind kind;
  std::string_view node;  // as in a scenario; a role that ends in "orders-" gets a partition that the seed chooses
  Duration after{};       // the first step
  Duration lasts = fault_time;
  std::string_view when{};  // a probe that it waits for; empty: none
};

struct StandardFault {
  /// A cluster can go on serving during the first four. A `sequence` and `all` may leave too few servers for that.
  enum class Shape : std::uint8_t { none, single, rack, rolling_restart, sequence, all };

  std::string name;   // of files, and in JSON: "kill-leader"
  std::string title;  // for people: "leader killed"
  Shape shape;
  std::vector<FaultStep> steps{};
  bool is_compared = false;  // with real Apache Kafka, by docs/testing/fidelity.md
  /// The node that runs with odd seeds strike instead, just after a member has sent a commit; empty: no run is aimed.
  std::string_view node_at_commit{};

  bool allows_failover() const { return shape != Shape::all && shape != Shape::sequence; }
  bool has_step(FaultKind kind) const;
  bool strikes_controller() const;
};

std::span<const StandardFault> standard_faults();

/// What the hunt tries: two or three faults that overlap, in any order. At most one of them takes unsynced data, because
/// Kafka promises nothing beyond that. They are named "hunt-1", "hunt-2" and so on, and are the same in each call.
std::span<const StandardFault> fault_combinations();

/// `model` with the fault, at a moment that depends on the seed. Nothing if the cluster has no such node or link.
std::optional<Scenario> with_fault(Scenario model, const StandardFault& fault, std::uint64_t seed);

}  // namespace faultline::harness::assess
