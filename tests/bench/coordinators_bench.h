// `./dev bench coordinators` measures groups, offsets, transactions and compaction.
// docs/benchmarks.md describes the methods.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "tests/bench/result.h"

namespace faultline::bench {

/// Starts its own brokers by default. If `bootstrap` gives a HOST:PORT, takes only client-side
/// measurements of that cluster, which may be Apache Kafka.
Result<BenchResult> run_coordinators_bench(const std::string& bootstrap,
                                           const std::function<void(std::string_view)>& progress);

}  // namespace faultline::bench
