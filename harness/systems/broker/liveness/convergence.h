// Decides from the newest metadata whether a healed cluster has come to rest.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/monitors/running_server.h"
#include "harness/systems/kafka/liveness_failure.h"

namespace faultline::harness {

/// Returns a failure unless every partition has a leader and all its replicas are in sync. Only
/// brokers for which `counts` returns true are considered.
LivenessFailure not_converged(std::span<const TopicPartition> partitions, RunningServers servers,
                              const std::function<bool(std::int32_t broker)>& counts);

/// Returns a failure unless every partition has the requested replication factor and, where
/// expected, its preferred leader. Requires: the partitions have converged.
LivenessFailure not_as_asked(const BrokerState& state, std::span<const TopicPartition> partitions,
                             RunningServers servers);

}  // namespace faultline::harness
