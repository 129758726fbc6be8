// run_container_node() is all that `faultline broker --container` decides, on real sockets or in
// the simulator: run_container(), with a BrokerRegistry if the settings name a ZooKeeper.
#pragma once

#include "broker/server/run_container.h"

namespace faultline {

/// `host.known` must not be set. Errors: as run_container() and BrokerRegistry::enter().
Result<> run_container_node(Env& env, BrokerConfig config, ContainerHost host, Event& stop,
                            BrokerWatch watch, const std::vector<FurtherDisk>& further = {});

}  // namespace faultline
