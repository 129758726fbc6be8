// A batch is one run that tests several faults, one after another. Each fault has a *turn* with
// records of its own:
//
//   a burst             the fault hits a request for one of these records
//   during the fault    two records
//   after the fault     a record for each partition or queue, so that a stall of one of them shows
//
// The next turn begins only when the program has caught up (check/catch_up.h). Turn 0 has no fault,
// and lets the program start. The records that fill no further turn come at the end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/output_guarantee.h"

namespace faultline::harness {

struct FaultSpec;

/// Each member is the index of the first input record after that part of the turn.
struct TurnInput {
  std::size_t burst_end = 0;
  std::size_t fault_end = 0;
  std::size_t end = 0;
};

/// Returns the number of records in the burst of each turn, for an input of that size.
std::size_t burst_size_of_turn(std::size_t records);
/// `queues` has the partition or queue of each input record. The index of the result is the turn.
std::vector<TurnInput> cut_into_turns(std::span<const std::string> queues);

/// A part of a run. It includes `from`, and excludes `to`.
struct Period {
  Time from{};
  Time to = no_deadline;

  bool contains(Time time) const { return from <= time && time < to; }
};

/// What happened in one turn.
struct TurnTrace {
  enum class End : std::uint8_t {
    caught_up,
    missed,  // The program has caught up, but a fault did not hit.
    behind,  // It did not catch up. No further turn follows.
    /// The fault changes what is expected, so only the run's verdict can check it. No further turn
    /// follows.
    disturbed,
  };

  End end = End::behind;
  Period period{};
  Time armed{};        // When its faults began to count requests, just before the burst.
  Time burst_ended{};  // When a fault hit, or else when the program was done with the burst.
  Duration longest_backlog_time{};  // See AppTrace.
  /// These two count from the beginning of the run.
  std::size_t duplicated = 0;
  std::size_t dead_letters = 0;
  /// All output so far. Only a baseline keeps it.
  std::vector<checkers::OutputRecord> output{};
};

/// Returns how long a fault prevents the program from working.
Duration length_of(const FaultSpec& fault);
/// Returns whether the program may rightly react to the fault with other output. See Disturbance.
bool is_disturbance(const FaultSpec& fault);

}  // namespace faultline::harness
