// Formats a trace event as one log line, either as text for people or as JSON for a log collector.
//
//   2026-03-01T12:00:00.000123Z warning cluster.broker_fenced broker=2
// {"time":"2026-03-01T12:00:00.000123Z","level":"warning","component":"cluster",
//  "event":"broker_fenced","broker":2}
//
// Texts may quote a peer. They are cut at 800 bytes and escaped, so that an event is one
// well-formed line whatever they contain.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "base/time.h"
#include "runtime/trace.h"

namespace faultline {

enum class TraceFormat : std::uint8_t { text, json };

/// Returns the line, including its line feed.
std::string trace_line(TraceFormat format, WallTime time, const TracePoint& point,
                       std::span<const TraceField> fields);

}  // namespace faultline
