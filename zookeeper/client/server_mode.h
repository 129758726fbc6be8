// Asks a server for its role, with the four-letter word `srvr`.
#pragma once

#include <string>

#include "runtime/env.h"

namespace faultline::zookeeper {

/// Suspends. Returns: "leader", "follower", "observer" or "standalone", or an empty string if the
/// server does not serve. Errors: those of the network.
Result<std::string> server_mode(Env& env, const Endpoint& address, Time deadline);

}  // namespace faultline::zookeeper
