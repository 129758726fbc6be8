// `./dev bench coordinators`: groups, offsets, transactions and compaction. docs/broker/benchmarks.md says how each is
// measured.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "tests/bench/result.h"

namespace faultline::bench {

/// Starts its own brokers. With `bootstrap`, a HOST:PORT, it measures only what clients see of that cluster, which may be Kafka.
Result<BenchResult> run_coordinators_bench(const std::string& bootstrap, const std::function<void(std::string_view)>& progress);

}  // namespace faultline::bench
