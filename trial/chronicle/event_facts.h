// Facts from trace events: what a server says of itself, where its state does not show it.
//
// Typed events have sentences of their own. Any other warning, error or decision of a coordinator is told under its name, so that
// new code appears in causal chains without being listed here.
#pragma once

#include <string>

#include "sim/trace_log.h"
#include "trial/chronicle/fact.h"

namespace faultline::trial {

/// Requires: `news` is of a trace point.
void tell_event(const std::string& node, const sim::News& news, const TellFact& tell);

}  // namespace faultline::trial
