// How the topics of the coordinators are created.
#pragma once

#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/protocol/messages/create_topics.h"

namespace faultline {

/// Returns the topic as this broker's settings describe it. Regardless of the topic defaults, it is
/// compacted, is synced before each acknowledgement, and allows no unclean elections.
/// Requires: `name` is the offsets topic or the transactions topic.
protocol::CreateTopicsRequest::Topic internal_topic(const BrokerConfig& config,
                                                    std::string_view name);

}  // namespace faultline
