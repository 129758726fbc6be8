// Puts the requests of a run into words, whichever log has them. Pure.
#pragma once

#include "app/trace/server_log.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

LoggedRequest logged(TraceView<const ProcessTrace, const OutputTrace> seen, const ServerCall& call);

/// Returns the requests of each broker's log, and then the calls that are not idle.
std::vector<LoggedRequest> requests_in(const AppTrace& seen);
/// Returns those requests and the subscriptions, which move no record.
std::vector<LoggedRequest> traceable_requests_in(const AppTrace& seen);

}  // namespace faultline::harness
