// Asks the ZooKeeper servers of a local cluster for their status.
#pragma once

#include <string>

#include "base/endpoint.h"

namespace faultline::cli {

/// Returns "leader", "follower", "observer" or "standalone", as the command srvr reports it. Empty
/// if the server is not serving.
std::string zookeeper_mode(const Endpoint& address);

}  // namespace faultline::cli
