// The Kafka clients that the harness itself uses while it tests an application. Faults do not
// target them. They read the output with read_committed.
#pragma once

#include <vector>

#include "app/io/input.h"
#include "app/io/output.h"
#include "app/servers/kafka/cluster_health.h"
#include "broker/client/cluster.h"
#include "broker/client/record.h"
#include "harness/run/run.h"

namespace faultline::harness {

client::ClusterConfig harness_client(const Scenario& scenario, std::string name);

/// Returns all partitions of `topics`. The topic "-" has no partitions.
std::vector<TopicPartition> partitions_in(const Scenario& scenario, const Channels& topics);

/// Returns a writer that retries until each record is in its topic. Requires: the arguments outlive
/// it.
std::unique_ptr<InputWriter> topic_writer(Env& env, const Scenario& scenario,
                                          const Program& program);
/// Requires: `run` and `health` outlive the result.
std::unique_ptr<OutputStream> topic_reader(const Run& run, ClusterHealth& health,
                                           const Channels& topics);

}  // namespace faultline::harness
