// Turns trace events into run events. These cover a server's actions that cannot be inferred from
// its state.
//
// Typed events have their own sentences. Any other warning, error or coordinator decision is
// reported under its name, so that new code appears in causal chains without being listed here. The
// kind of each event is the name of its trace point.
#pragma once

#include <string>

#include "harness/systems/kafka/subjects.h"
#include "sim/trace_log.h"

namespace faultline {
struct Probe;
}

namespace faultline::harness {

/// Requires: `traced` comes from a trace point.
void tell_event(const std::string& node, const sim::TraceEvent& traced, const EventListener& tell);
/// Like tell_event(), but for a probe that the code of `node` has reached.
void tell_probe(const std::string& node, const Probe& probe, const EventListener& tell);

}  // namespace faultline::harness
