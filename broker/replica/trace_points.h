// Trace points of partitions that programs read.
#pragma once

#include <cstdint>
#include <string_view>
#include <tuple>

#include "runtime/trace_event.h"

namespace faultline {

/// A batch was refused with OUT_OF_ORDER_SEQUENCE_NUMBER.
struct BatchOutOfOrder {
  std::string_view partition;
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  std::int32_t first_sequence = 0;
  std::int32_t last_sequence = 0;

  static constexpr TracePoint point{"partition.out_of_order", TraceLevel::info};
  static constexpr std::tuple fields{
      EventField("partition", &BatchOutOfOrder::partition), EventField("producer", &BatchOutOfOrder::producer_id),
      EventField("epoch", &BatchOutOfOrder::producer_epoch), EventField("first", &BatchOutOfOrder::first_sequence),
      EventField("last", &BatchOutOfOrder::last_sequence)};
};

/// The high watermark has moved at the leader.
struct WatermarkMoved {
  std::string_view directory;
  std::int64_t watermark = 0;

  static constexpr TracePoint point{"partition.watermark_moved", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("log", &WatermarkMoved::directory),
                                     EventField("watermark", &WatermarkMoved::watermark)};
};

}  // namespace faultline
