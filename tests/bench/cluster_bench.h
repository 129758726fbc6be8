// Measures the cost of a cluster. In the simulator, it measures seeds per hour. On three real
// processes, it measures the latency of an acknowledged write, and the cost of a rolling restart,
// of replication and of idling. bench/versus measures failover with external clients.
#pragma once

#include <functional>
#include <string_view>

#include "base/result.h"
#include "tests/bench/result.h"

namespace faultline::bench {

/// Runs this program (/proc/self/exe) as the brokers, and reads scenarios/ from the working directory.
/// `progress` is told what is being measured.
Result<BenchResult> run_cluster_bench(const std::function<void(std::string_view doing)>& progress);

}  // namespace faultline::bench
