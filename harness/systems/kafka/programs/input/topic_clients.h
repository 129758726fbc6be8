// The two clients of the harness in a run of a program. One writes the input, and one reads the output with read_committed. No
// fault aims at them, and they try until they succeed.
#pragma once

#include <span>
#include <vector>

#include "broker/client/cluster.h"
#include "broker/client/record.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/programs/observation.h"

namespace faultline::harness {

client::ClusterConfig harness_client(const Scenario& scenario, std::string name);

/// All partitions of those topics. "-" has none.
std::vector<TopicPartition> partitions_in(const Scenario& scenario, const std::vector<std::string>& topics);

/// Follows `seen.timing`. It begins when the program fetches, so that a consumer which starts at the end of its topic misses
/// nothing. Only the records around the gaps of `input_gaps` are written before.
void feed_input(Env& env, const Run& run, std::span<const client::ProducerRecord> records, Observation& seen);

/// Never returns. `complete_at`: the last time at which it had read all, and no transaction was open; only kept once the run's
/// faults and its input are over.
void read_output(Env& env, const Run& run, Observation& seen, Time& complete_at);

}  // namespace faultline::harness
