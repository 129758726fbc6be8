// A scene is the part of a run that is worth showing for a finding. Out of many thousand
// operations, it selects those that belong to the finding and what happened around them, but no
// more than a person can read. Both the picture and the timeline are drawn from a scene.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/run_event.h"
#include "checkers/verdict.h"

namespace faultline::reports {

struct SceneLimits {
  std::size_t max_operations = 24;  // The witness is always shown, even if it is larger.
  std::size_t max_faults = 24;
  std::size_t max_events = 40;
};

/// Holds events, and operations and faults with their start and end times.
struct Scene {
  struct Event {
    const checkers::RunEvent* event = nullptr;
    std::size_t times = 1;  // The number of consecutive repetitions.
  };

  std::vector<std::uint32_t> witness;  // ascending
  /// The operation indices in ascending order, including the witness.
  std::vector<std::uint32_t> operations;
  /// The faults, in the same order as in the history.
  std::vector<const checkers::FaultInterval*> faults;
  std::vector<Event> events;
  // These count the faults and events that were omitted from the middle of the shown interval.
  std::size_t faults_left_out = 0;
  std::size_t events_left_out = 0;
};

/// The scene covers the time span of the witness. Without a witness it covers the time of the
/// sighting, and without either the whole run. Events about partitions other than the finding's are
/// left out.
///
/// `events`: what is known besides the history, in order of time.
Scene scene_of(const checkers::LogHistory& history, const checkers::Finding& finding,
               std::span<const checkers::RunEvent> events, const SceneLimits& limits);

/// Returns the time at which an operation ended, as far as the history shows.
Time end_of(const checkers::LogOperation& operation);

/// Whether the operation is part of the witness.
bool in_witness(const Scene& scene, std::uint32_t operation);

}  // namespace faultline::reports
