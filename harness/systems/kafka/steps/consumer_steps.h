// Consumers that do what steps tell them.
#pragma once

#include "harness/systems/kafka/clients/consumer_client.h"
#include "harness/systems/kafka/steps/step_inbox.h"

namespace faultline::harness {

// Both return when the workload is over.

void perform_consumer_steps(WorkloadState& state, ConsumerClient& consumer, StepInbox& inbox);
/// Performs `read` and `fetch_offsets`. Each gets a new client, so they overlap.
void run_step_reader(Env& env, WorkloadState& state, StepInbox& inbox);

}  // namespace faultline::harness
