// Measures the disk's own limit for replicated logs. Each replica has a file and a thread that only
// appends incoming data and syncs it.
#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "tests/bench/samples.h"

namespace faultline::bench {

/// Each partition receives one piece per millisecond. The first `warm_up_ticks` pieces are a
/// warm-up, and the next `ticks` pieces are measured.
struct SteadyWrites {
  std::size_t partitions = 1;
  std::size_t replicas = 1;
  std::size_t tick_bytes = 0;
  std::size_t warm_up_ticks = 0;
  std::size_t ticks = 0;
  Duration before_sync{};  // A delay that imitates a slower disk.
  std::string parent{};    // Where the files go. If empty, the temporary directory is used.
};

/// Returns the seconds from each piece's scheduled time until the piece was synced in all files of
/// its partition.
/// Errors: io_error.
Result<Samples> raw_log_latencies(const SteadyWrites& writes);

}  // namespace faultline::bench
