// Trace points of partitions that programs read.
#pragma once

#include "runtime/trace.h"

namespace faultline {

/// A batch was refused with OUT_OF_ORDER_SEQUENCE_NUMBER. Fields: partition, producer, epoch, first and last (sequence).
inline constexpr TracePoint trace_out_of_order{"partition.out_of_order", TraceLevel::info};

/// The high watermark has moved at the leader. Fields: log, watermark.
inline constexpr TracePoint trace_watermark_moved{"partition.watermark_moved", TraceLevel::debug};

}  // namespace faultline
