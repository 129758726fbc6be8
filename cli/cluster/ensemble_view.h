// What the ZooKeeper servers of a local cluster say of themselves.
#pragma once

#include <string>

#include "base/endpoint.h"

namespace faultline::cli {

/// "leader", "follower", "observer" or "standalone", by the word srvr. Empty if the server does not serve.
std::string zookeeper_mode(const Endpoint& address);

}  // namespace faultline::cli
