// Measures the real broker program from outside: CPU time per gigabyte in and out, messages per
// second from librdkafka, latency from produce to acknowledgement, memory, and startup time.
//
// The client and the broker share one core, so that neither hides the other's savings. The goals
// are for CPU time, which changes little on a busy machine. Each measurement is compared with a raw
// server (raw_server.h) that does the same work with minimal code, driven by the same client in the
// same round. Each round starts and warms up a new broker and a new raw server. The results are the
// medians of five rounds.
#pragma once

#include <functional>
#include <string_view>

#include "base/result.h"
#include "tests/bench/result.h"

namespace faultline::bench {

/// Runs the broker benchmark, pinned to one core. If kcat is installed, it serves as the librdkafka
/// client. `progress` receives the name of each measurement.
Result<BenchResult> run_broker_bench(const std::function<void(std::string_view doing)>& progress);

}  // namespace faultline::bench
