// Turns the results of Kafka's clients into the outcomes and values of steps.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/steps/performer.h"
#include "harness/systems/kafka/clients/workload_state.h"

namespace faultline::harness {

StepOutcome step_outcome(checkers::Outcome outcome, std::string error, Node value = {});
StepOutcome step_outcome(const client::ClientResult<>& result, Node value = {});

/// Returns the table of one record that a client has received.
Node record_value(WorkloadState& state, const client::ConsumerRecord& record);
// Each returns a table with the one key that the function is named after.
Node records_value(std::vector<Node> records);
Node records_value(WorkloadState& state, std::span<const client::ConsumerRecord> records);
Node offsets_value(const client::Offsets& offsets);
Node partitions_value(const client::PartitionSet& partitions);

}  // namespace faultline::harness
