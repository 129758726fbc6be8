// The disk's own limit for replicated logs: for every replica a file, and a thread that does nothing but append what has come and
// sync it.
#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "tests/bench/samples.h"

namespace faultline::bench {

/// What comes to each partition, a piece every millisecond: first `warm_up_ticks` of them, then the `ticks` that are measured.
struct SteadyWrites {
  std::size_t partitions = 1;
  std::size_t replicas = 1;
  std::size_t tick_bytes = 0;
  std::size_t warm_up_ticks = 0;
  std::size_t ticks = 0;
  Duration before_sync{};  // a slower disk
  std::string parent{};    // of the files' directory; empty: where temporary files go
};

/// Returns: seconds from each piece's millisecond until it was synced in all files of its partition.
/// Errors: io_error.
Result<Samples> raw_log_latencies(const SteadyWrites& writes);

}  // namespace faultline::bench
