// What the simulator tells of a run: as typed events for monitors, and as the lines that servers would log, for timelines.
//
// These lines leave out clients, whose operations are in the history, and what is not about one moment: connections, listeners.
#pragma once

#include <optional>
#include <string_view>

#include "harness/systems/kafka/run_state.h"
#include "runtime/trace_event.h"
#include "sim/trace_log.h"

namespace faultline::harness {

/// The typed event that `traced` tells of, if it is an `Event`.
template <class Event>
std::optional<Event> event_in(const sim::TraceEvent& traced) {
  return read_event<Event>(traced.point, traced.fields);
}

/// Requires: `directory` is that of a partition's log, as events name it.
TopicPartition partition_in(std::string_view directory);

/// Adds `traced` to the events of `state` as a detail, if a server would log it.
void log_trace_event(const RunState& state, const sim::TraceEvent& traced);

}  // namespace faultline::harness
