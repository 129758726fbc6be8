// Measures how many messages pass through simulated streams per CPU second on one core. The event
// hash, the trace window and short reads are enabled, and every call has a deadline.
//
// A message consists of one write_some() call and the read_some() calls that receive the data. Each
// pair streams in one direction. The writer writes while the window has room, and the reader reads
// one message at a time.
#pragma once

#include <cstdint>

#include "tests/bench/result.h"

namespace faultline::bench {

struct StreamLoad {
  std::uint32_t pairs = 0;
  std::uint32_t message_bytes = 0;
  std::uint64_t messages = 0;  // The total over all pairs.
};

/// Returns the number of messages per CPU second.
double measure_streams(const StreamLoad& load);

/// Returns the measurements with their bounds. Each measurement is the median of five runs.
BenchResult run_sim_bench();

}  // namespace faultline::bench
