// "Ready" means that the next node may go. A broker that has just started lacks records, all of
// them if its disk is new. If the next node went now, the last copy could go with it.
#pragma once

#include <string>

namespace faultline {

class Broker;

/// Says which replicas of `broker` are not in sync yet, or returns an empty text. A partition
/// without a leader does not count, because a cold start would hang on it. Nor does a replica
/// on a failed disk, which no wait brings back. Requires: the broker is ready.
std::string awaited_replicas(Broker& broker);

}  // namespace faultline
