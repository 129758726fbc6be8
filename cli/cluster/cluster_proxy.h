// The process through which all connections of a local cluster pass once it has had a network
// fault. It is the proxy of `run --real` (sim/proxy), with the faults of cluster.json.
//
// It follows that file, and writes the revision that it has applied into another. So a command can
// return only when its fault is in force.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace faultline::cli {

/// Runs until a signal ends the process, or until cluster.json is gone.
/// Errors: address_in_use; unsupported; io_error.
Result<> run_cluster_proxy(const std::string& directory);

/// Returns 0 if the proxy has applied none.
std::uint64_t applied_revision(const std::string& directory);

}  // namespace faultline::cli
