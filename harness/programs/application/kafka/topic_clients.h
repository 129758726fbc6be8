// The Kafka clients that the harness itself uses while it tests an application. Faults do not
// target them. They read the output with read_committed.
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

/// Passes each output record to `on_record` until it is cancelled. Once the run's faults and input
/// have ended, it updates `complete_at` whenever all output has been read and no transaction is
/// open.
void read_output(Env& env, const Run& run, const std::vector<std::string>& topics,
                 const Observation& seen,
                 const std::function<void(const client::ConsumerRecord&)>& on_record,
                 Time& complete_at);

}  // namespace faultline::harness
