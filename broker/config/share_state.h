// Kafka's keys for the durability of __share_group_state hold here for __consumer_offsets, which
// has the state of share groups. That topic may be older than the keys, so each member is checked.
#pragma once

#include "broker/config/broker_config.h"
#include "broker/metadata/image.h"
#include "broker/protocol/outcome.h"

namespace faultline {

/// Checks that __consumer_offsets is as durable as share.coordinator.state.topic.* ask. Errors:
/// COORDINATOR_NOT_AVAILABLE while it has too few replicas, INVALID_REQUEST if its
/// min.insync.replicas is too low.
Outcome<> check_share_state_topic(const BrokerConfig& config, const metadata::ClusterImage& image);

}  // namespace faultline
