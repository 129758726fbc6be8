// Finds the limits of a broker that refuse writes at the moment, for its metrics and for
// `faultline health`. The result depends only on the broker's present state, so a limit is no
// longer reported as soon as it has capacity again.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "broker/node/broker.h"

namespace faultline {

/// Returns the names of the full limits (see write_limits), each with the partitions led by this
/// broker that it affects. A coordinator's limit has no partitions. Requires: the broker role. Does
/// not suspend.
std::map<std::string_view, std::vector<TopicPartition>> full_limits(Broker& broker);

}  // namespace faultline
