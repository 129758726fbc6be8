// A scene is a short excerpt of a run that illustrates one finding. It contains the operations that
// prove the finding (its witness) and a limited amount of context. Both the space-time diagram and
// the text timeline are built from a scene.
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

/// The operations, faults and events that were selected for display.
struct Scene {
  struct Event {
    const checkers::RunEvent* event = nullptr;
    std::size_t times = 1;  // The number of consecutive repetitions.
  };

  /// The indices of the witness's operations, in ascending order.
  std::vector<std::uint32_t> witness;
  /// The operation indices in ascending order, including the witness.
  std::vector<std::uint32_t> operations;
  /// The faults, in the same order as in the history.
  std::vector<const checkers::FaultInterval*> faults;
  std::vector<Event> events;
  // These count the faults and events that were omitted from the middle of the shown interval.
  std::size_t faults_left_out = 0;
  std::size_t events_left_out = 0;
};

/// Returns the scene for the time span of the finding's witness. If there is no witness, it falls
/// back to `finding.seen`, and then to the whole run. Events about other partitions are left out.
///
/// `events` are the run's events in chronological order.
Scene scene_of(const checkers::LogHistory& history, const checkers::Finding& finding,
               std::span<const checkers::RunEvent> events, const SceneLimits& limits);

/// Returns the operation's completion time, or its invocation time if it never completed.
Time end_of(const checkers::LogOperation& operation);

/// Whether the operation is part of the witness.
bool in_witness(const Scene& scene, std::uint32_t operation);

}  // namespace faultline::reports
