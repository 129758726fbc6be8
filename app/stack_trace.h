// Finds the user's lines for a failure: where the program was when it sent the decisive request, or
// else where it last handled the record, and where the project has the setting that is the cause.
//
// The tested run is not disturbed. Two extra replays hold a request back, and only one of them
// lets it go on. A thread that is at another place in that replay has waited for the request.
#pragma once

#include <functional>

#include "harness/run/program_evidence.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct StallDump {
  std::vector<reports::StackTrace> threads;  // See reports::Explanation.
  /// Names the functions in which threads wait elsewhere than in the baseline, or have ended, as in
  /// "ended: heartbeat; waits in take_slot". It has no lines, ids or counts, so other faults that
  /// lead to the same stall give the same text. It is empty if no thread is known to differ.
  std::string stall_signature{};
};

/// Replays a run that stalls, and compares its threads with those of a run without faults.
/// After an interrupt, the result is empty.
StallDump dump_stall(const Scenario& sampled, std::uint64_t seed, unsigned jobs,
                     const std::function<bool()>& is_interrupted);

/// Sets `stack` and `setting`. Runs each replay in a process of its own. If a decisive request
/// gives no stack trace, the heading says why.
void find_code(const CodeLeads& leads, const Scenario& sampled, std::uint64_t seed, unsigned jobs,
               const std::function<bool()>& is_interrupted, reports::CauseGroup& group);

}  // namespace faultline::harness
