// `faultline cluster partition | delay | heal`.
#pragma once

#include <string>

#include "cli/cluster/cluster.h"
#include "cli/cluster/local_cluster.h"

namespace faultline::cli {

/// Adds the partition or the delay of `options`. Nodes that are not behind the proxy yet are first
/// restarted, one at a time. Errors: invalid_argument; closed; timed_out.
Result<> add_link_fault(LocalCluster& cluster, const ClusterOptions& options);

/// Returns a text such as "partition between node 1 and nodes 2, 3 and the clients".
std::string link_fault_text(const LinkFault& fault);

}  // namespace faultline::cli
