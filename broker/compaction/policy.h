// Policy holds a topic's compaction settings, with Kafka's defaults.
#pragma once

#include <cstdint>

namespace faultline::compaction {

struct Policy {
  std::int64_t delete_retention_ms = 86'400'000;  // delete.retention.ms
  std::int64_t lag_ms_min = 0;                    // min.compaction.lag.ms
  std::int64_t lag_ms_max = INT64_MAX;            // max.compaction.lag.ms
  std::int64_t dirty_ppm_min = 500'000;           // min.cleanable.dirty.ratio, in millionths
};

}  // namespace faultline::compaction
