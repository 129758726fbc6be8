// Gives run_container() what only a real machine has: the files of the key, and a ZooKeeper.
#pragma once

#include "broker/server/run_broker.h"

namespace faultline::cli {

/// Errors: as run_container(), read_key_file() and BrokerRegistry::enter().
Result<> run_container_node(Env& env, BrokerConfig config, Event& stop, BrokerWatch watch,
                            const std::vector<FurtherDisk>& further);

}  // namespace faultline::cli
