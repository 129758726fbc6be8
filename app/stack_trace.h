// Finds the user's lines for a failure: where the program was when it sent the decisive request, or
// else where it last handled the record, and where the project has the setting that is the cause.
//
// The tested run is not disturbed. Two extra replays hold a request back, and only one of them
// lets it go on. A thread that is at another place in that replay has waited for the request.
#pragma once

#include "harness/run/program_evidence.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Sets `stack` and `setting`. Runs each replay in a process of its own. If a decisive request
/// gives no stack trace, the heading says why.
void find_code(const CodeLeads& leads, const Scenario& sampled, std::uint64_t seed, unsigned jobs,
               reports::CauseGroup& group);

}  // namespace faultline::harness
