// Events from trace events: what a server says of itself, where its state does not show it.
//
// Typed events have sentences of their own. Any other warning, error or decision of a coordinator is told under its name, so that
// new code appears in causal chains without being listed here. The kind of each event is the name of its trace point.
#pragma once

#include <string>

#include "harness/systems/kafka/explain/subjects.h"
#include "sim/trace_log.h"

namespace faultline {
struct Probe;
}

namespace faultline::harness {

/// Requires: `traced` is of a trace point.
void tell_event(const std::string& node, const sim::TraceEvent& traced, const EventListener& tell);
/// The same for a probe that the code of `node` has reached.
void tell_probe(const std::string& node, const Probe& probe, const EventListener& tell);

}  // namespace faultline::harness
