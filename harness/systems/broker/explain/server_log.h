// Turns the simulator's trace into typed events for monitors, and into server log lines for
// timelines.
//
// The log lines leave out clients, whose operations are in the history. They also leave out things
// that are not tied to one moment, such as connections and listeners.
#pragma once

#include <optional>
#include <string_view>

#include "harness/systems/broker/broker_state.h"
#include "runtime/trace_event.h"
#include "sim/trace_log.h"

namespace faultline::harness {

/// Returns the typed event in `traced`, if it is an `Event`.
template <class Event>
std::optional<Event> event_in(const sim::TraceEvent& traced) {
  return read_event<Event>(traced.point, traced.fields);
}

/// Requires: `directory` is a partition's log directory, as events name it.
TopicPartition partition_in(std::string_view directory);

/// Adds `traced` to the events of `state` as a detail, if a server would log it.
void log_trace_event(const BrokerState& state, const sim::TraceEvent& traced);

}  // namespace faultline::harness
