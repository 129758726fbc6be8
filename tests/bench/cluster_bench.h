// What a cluster costs: in the simulator, how many seeds an hour; on three real processes, how long an acknowledged write takes,
// and what a rolling restart, replication and idleness cost. Failover is measured with outside clients, by bench/versus.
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
