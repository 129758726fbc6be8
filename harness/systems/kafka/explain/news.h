// What the simulator tells of a run: as typed events for monitors, and as happenings for people, so that a report can say what the
// system did around a finding.
//
// Happenings leave out clients, whose operations are in the history, and what is not about one moment: connections, listeners.
#pragma once

#include <optional>
#include <string_view>

#include "harness/systems/kafka/run_state.h"
#include "runtime/trace_event.h"
#include "sim/trace_log.h"

namespace faultline::harness {

/// The typed event that `news` tells of, if it is an `Event`.
template <class Event>
std::optional<Event> event_in(const sim::News& news) {
  return read_event<Event>(news.point, news.fields);
}

/// Requires: `directory` is that of a partition's log, as events name it.
TopicPartition partition_in(std::string_view directory);

/// Notes `news` in `state`, if it is worth it.
void note_news(const RunState& state, const sim::News& news);

}  // namespace faultline::harness
