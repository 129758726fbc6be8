// A control run tests the excuses of a run. It has the same seed and the same faults, but none of
// them affects a disk. A server that fails in the same way there has not failed because of its
// disk.
#pragma once

#include "harness/run/run.h"

namespace faultline::harness {

/// Returns the scenario in which each fault of a disk keeps its time, its target and its restart,
/// and has no other effect. `found_anew` restarts its target, and not the others.
/// Requires: `sampled` is the explicit scenario of a run.
Scenario with_sound_disks(Scenario sampled);

/// Turns each of RunResult::excused into a finding or an exemption. It makes a control run if one
/// of them needs it.
void decide_excuses(RunResult& result, const RunOptions& options);

}  // namespace faultline::harness
