// Measures the speed of the checkers on one core, using generated histories that are the same every
// time.
//
// Each measurement is the CPU time of the check alone, with the history already in memory. Each
// checker has its own file that defines its rows. Where a cost is claimed to depend only on the
// history's size, the rows show sizes n, 10 n and 100 n.
#pragma once

#include <functional>
#include <vector>

#include "tests/bench/result.h"

namespace faultline::bench {

/// Returns the CPU time of `work` in milliseconds, as the median of five runs.
double median_ms(const std::function<void()>& work);

/// Returns the peak memory use of this process in MB.
double peak_memory_mb();

/// bench/linearizability_bench.cc
std::vector<Metric> linearizability_metrics();
/// bench/log_bench.cc
std::vector<Metric> log_metrics();
/// bench/messaging_bench.cc
std::vector<Metric> messaging_metrics();

/// bench/transactions_bench.cc
std::vector<Metric> transactions_metrics();

/// Runs the benchmarks of all checkers.
BenchResult run_checkers_bench();

}  // namespace faultline::bench
