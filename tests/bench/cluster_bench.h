// Measures the cost of a cluster: seeds per hour in the simulator, and write latency and the cost
// of replication on three real processes. bench/versus measures failover and idle partitions.
#pragma once

#include <functional>
#include <string_view>

#include "base/result.h"
#include "tests/bench/result.h"

namespace faultline::bench {

/// Starts its brokers with `faultline cluster up`, and reads scenarios/ from the working directory.
/// `progress` is told what is being measured.
Result<BenchResult> run_cluster_bench(const std::function<void(std::string_view doing)>& progress);

}  // namespace faultline::bench
