// Measures compaction for `./dev bench coordinators`: how fast one broker compacts a log in memory,
// how that affects a producer of another topic, and how much memory compaction takes.
#pragma once

#include "base/result.h"
#include "tests/bench/result.h"

namespace faultline::bench {

/// Adds measurements and a note to `result`. Takes about ten seconds and 400 MB of /dev/shm.
Result<> measure_compaction(BenchResult& result);

}  // namespace faultline::bench
