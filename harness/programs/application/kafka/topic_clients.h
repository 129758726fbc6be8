// The harness's own clients in a run of applications. No fault aims at them. The output is read
// with read_committed.
#pragma once

#include <span>
#include <vector>

#include "broker/client/cluster.h"
#include "broker/client/record.h"
#include "harness/programs/application/observation.h"
#include "harness/run/run.h"

namespace faultline::harness {

client::ClusterConfig harness_client(const Scenario& scenario, std::string name);

/// Returns all partitions of `topics`. The topic "-" has no partitions.
std::vector<TopicPartition> partitions_in(const Scenario& scenario,
                                          const std::vector<std::string>& topics);

/// Never returns. Sets `complete_at` to the last time at which all output had been read and no
/// transaction was open, but only after the run's faults and input have ended.
void read_output(Env& env, const Run& run, const std::vector<std::string>& topics,
                 const Observation& seen,
                 const std::function<void(const client::ConsumerRecord&)>& on_record,
                 Time& complete_at);

}  // namespace faultline::harness
