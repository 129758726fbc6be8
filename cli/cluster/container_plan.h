// `faultline cluster up --container` makes several brokers from the settings that a container has
// for one (docs/guides/servers/containers.md). Each broker gets a copy of each listener.
//
// Broker 1 keeps the listener's addresses, and the others take the next free ports. If a listener
// advertises another port than it binds, the engine maps that port, and the container cannot learn
// the mapping of further ones. The others then advertise the container's own IP address, unless the
// user names ports that are published under their own numbers.
#pragma once

#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "cli/cluster/cluster.h"
#include "cli/cluster/local_cluster.h"

namespace faultline::cli {

struct ContainerPlan {
  ClusterPlan cluster;
  std::vector<FirstTopic> topics;
  std::string volume{};  // The first of log.dirs. It is empty if the settings have none.
};

/// Reads the file and the variables, and prints their warnings. Errors: invalid_argument, also if
/// they ask for TLS, logins or ACLs.
Result<ContainerPlan> plan_container(const ClusterOptions& options);

/// Makes `directory` a link to the folder `cluster` in `volume`, so that the commands find the
/// cluster where they always do. Errors: invalid_argument (either has other data); io_error.
Result<> link_to_volume(const std::string& directory, const std::string& volume);

}  // namespace faultline::cli
