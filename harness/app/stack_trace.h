// Takes the stack trace of a failure: where the program was when it sent the decisive request.
//
// The tested run is not disturbed. Two extra replays hold that request back, and only one of them
// lets it go on. A thread that is at another place in that replay has waited for the request.
#pragma once

#include "harness/run/program_evidence.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Runs each replay in a process of its own. If there is no stack trace, the heading says why.
reports::StackTrace take_stack_trace(const DecisiveRequest& request, const Scenario& sampled,
                                     std::uint64_t seed, unsigned jobs);

}  // namespace faultline::harness
