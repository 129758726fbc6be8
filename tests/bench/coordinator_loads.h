// The loads of `bench coordinators`. They send Kafka's requests directly, so that the client uses
// little CPU compared with the brokers.
#pragma once

#include <cstdint>
#include <functional>

#include "broker/client/config.h"
#include "runtime/env.h"
#include "tests/bench/result.h"
#include "tests/bench/samples.h"

namespace faultline::bench {

struct LoadTarget {
  Env& env;
  client::ClusterConfig cluster;
  Duration warm_up;

  Time deadline() const { return env.clock.now() + 60s; }
};

inline constexpr std::chrono::seconds load_time{3};

/// Each client calls `operation` with its client number: first once, then repeatedly during the
/// warm-up, and then repeatedly for `load_time`. Returns the duration in seconds of each operation
/// in the last phase.
Result<Samples> repeat_operation(const LoadTarget& target, std::int32_t clients,
                                 const std::function<Result<>(std::int32_t)>& operation);

inline double rate_of(const Samples& samples) {
  return static_cast<double>(samples.size()) / load_time.count();
}

Result<> measure_assignors(BenchResult& result);
Result<> measure_settling(const LoadTarget& target, BenchResult& result);
Result<> measure_commits(const LoadTarget& target, BenchResult& result);
Result<> measure_producer_transactions(const LoadTarget& target, BenchResult& result);

}  // namespace faultline::bench
