// The figures of compaction in `./dev bench coordinators`: how fast one broker compacts a log in memory, what a producer of
// another topic notices of that, and the memory that it takes.
#pragma once

#include "base/result.h"
#include "tests/bench/result.h"

namespace faultline::bench {

/// Adds figures and a note to `result`. Takes some ten seconds, and 400 MB of /dev/shm.
Result<> measure_compaction(BenchResult& result);

}  // namespace faultline::bench
