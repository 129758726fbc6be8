// A member of a [[group]] that does what steps tell it. Between its steps it sends heartbeats and
// follows rebalances, because the other members would have to wait for it otherwise.
#pragma once

#include "harness/systems/kafka/clients/member.h"
#include "harness/systems/kafka/steps/step_inbox.h"

namespace faultline::harness {

/// A member that is in its group when the workload ends stays there, and catches up with `work`.
/// Returns after the workload, when the member is outside its group.
void perform_member_steps(Env& env, WorkloadState& state, Member& member, const Member::Work& work,
                          StepInbox& inbox);

}  // namespace faultline::harness
