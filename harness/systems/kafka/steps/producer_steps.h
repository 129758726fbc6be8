// A producer that does what steps tell it.
#pragma once

#include "harness/systems/kafka/clients/producer_client.h"
#include "harness/systems/kafka/steps/step_inbox.h"

namespace faultline::harness {

/// Gives a send the values of its records, which it returns even if its producer never sees it.
void choose_values(PostedStep& send, MemberLife& producer);

/// Returns when the workload is over. A transaction that is still open then is aborted.
void perform_producer_steps(Env& env, WorkloadState& state, ProducerClient& producer,
                            StepInbox& inbox);

}  // namespace faultline::harness
