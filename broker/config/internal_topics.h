// How the topics of the coordinators are created.
#pragma once

#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/protocol/create_topics.h"

namespace faultline {

/// The topic as this broker's settings describe it. It is compacted, synced before each acknowledgement and never elected
/// uncleanly, whatever the defaults of other topics are. Requires: `name` is the offsets topic or the transactions topic.
protocol::CreateTopicsRequest::Topic internal_topic(const BrokerConfig& config, std::string_view name);

}  // namespace faultline
