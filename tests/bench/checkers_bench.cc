#include "tests/bench/checkers_bench.h"

#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <ctime>

namespace faultline::bench {

double median_ms(const std::function<void()>& work) {
  std::array<double, 5> times{};
  for (double& time : times) {
    const std::clock_t started = std::clock();
    work();
    time = static_cast<double>(std::clock() - started) * 1000 / CLOCKS_PER_SEC;
  }
  std::sort(times.begin(), times.end());
  return times[2];
}

double peak_memory_mb() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return static_cast<double>(usage.ru_maxrss) / 1024;
}

BenchResult run_checkers_bench() {
  BenchResult result{"checkers", {}};
  for (const auto rows :
       {linearizability_metrics, transactions_metrics, log_metrics, messaging_metrics}) {
    const std::vector<Metric> metrics = rows();
    result.metrics.insert(result.metrics.end(), metrics.begin(), metrics.end());
  }
  return result;
}

}  // namespace faultline::bench
