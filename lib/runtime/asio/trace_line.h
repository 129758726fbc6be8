// Formats a trace event as one log line, either as text for people or as JSON for a log collector.
//
//   2026-03-01T12:00:00.000123Z warning cluster.broker_fenced broker=2
// {"time":"2026-03-01T12:00:00.000123Z","level":"warning","component":"cluster",
//  "event":"broker_fenced","broker":2}
//
// Text fields may contain data from a peer. They are truncated to 800 bytes and escaped, so that
// each event is always one well-formed line.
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
