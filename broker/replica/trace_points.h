// The partition trace points that are read by programs.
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
  static constexpr std::tuple fields{EventField("partition", &BatchOutOfOrder::partition),
                                     EventField("producer", &BatchOutOfOrder::producer_id),
                                     EventField("epoch", &BatchOutOfOrder::producer_epoch),
                                     EventField("first", &BatchOutOfOrder::first_sequence),
                                     EventField("last", &BatchOutOfOrder::last_sequence)};
};

/// A batch of an idempotent producer got an error that clients retry.
struct BatchRefused {
  std::string_view partition;
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  std::int32_t last_sequence = 0;

  static constexpr TracePoint point{"partition.batch_refused", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("partition", &BatchRefused::partition),
                                     EventField("producer", &BatchRefused::producer_id),
                                     EventField("epoch", &BatchRefused::producer_epoch),
                                     EventField("last", &BatchRefused::last_sequence)};
};

/// The leader received a duplicate of a batch in its log.
struct BatchRepeated {
  std::string_view partition;
  std::int64_t last_offset = 0;  // The last offset of the original batch.
  std::int64_t watermark = 0;

  static constexpr TracePoint point{"partition.batch_repeated", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("partition", &BatchRepeated::partition),
                                     EventField("last_offset", &BatchRepeated::last_offset),
                                     EventField("watermark", &BatchRepeated::watermark)};
};

/// A leader has received the response to its ISR proposal.
struct IsrResponded {
  std::string_view partition;
  std::uint64_t number = 0;   // The number of the proposal.
  std::string_view response;  // Kafka's name for the error code.
  bool repeated = false;      // Whether the request was sent more than once.

  static constexpr TracePoint point{"isr.answered", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("partition", &IsrResponded::partition),
                                     EventField("number", &IsrResponded::number),
                                     EventField("answer", &IsrResponded::response),
                                     EventField("repeated", &IsrResponded::repeated)};
};

/// A leader has responded to a follower's fetch with an error.
struct FetchRefused {
  std::string_view partition;
  std::string_view error;
  std::int32_t asked_epoch = 0;  // The leader epoch in the request.
  std::int32_t epoch = 0;        // The follower's current leader epoch.

  static constexpr TracePoint point{"fetcher.refused", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("partition", &FetchRefused::partition),
                                     EventField("error", &FetchRefused::error),
                                     EventField("asked_epoch", &FetchRefused::asked_epoch),
                                     EventField("epoch", &FetchRefused::epoch)};
};

/// The high watermark has moved at the leader.
struct WatermarkMoved {
  std::string_view directory;
  std::int64_t watermark = 0;

  static constexpr TracePoint point{"partition.watermark_moved", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("log", &WatermarkMoved::directory),
                                     EventField("watermark", &WatermarkMoved::watermark)};
};

/// A leader proposes an ISR to the controller. `broker_epoch` identifies one proposed member.
struct MemberProposed {
  std::string_view directory;
  std::int32_t partition_epoch = 0;
  std::int64_t broker_epoch = 0;

  static constexpr TracePoint point{"isr.member_proposed", TraceLevel::debug};
  static constexpr std::tuple fields{
      EventField("log", &MemberProposed::directory),
      EventField("partition_epoch", &MemberProposed::partition_epoch),
      EventField("broker_epoch", &MemberProposed::broker_epoch)};
};

/// A follower's truncation is over, and the offsets of its log mean something again.
struct CutFinished {
  std::string_view partition;
  std::int64_t end = 0;

  static constexpr TracePoint point{"partition.cut_finished", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("partition", &CutFinished::partition),
                                     EventField("end", &CutFinished::end)};
};

/// A replica has become the leader of its partition.
struct BeganLeading {
  std::string_view partition;
  std::int32_t epoch = 0;
  std::int64_t end = 0;
  std::int64_t watermark = 0;

  static constexpr TracePoint point{"partition.leads", TraceLevel::info};
  static constexpr std::tuple fields{
      EventField("partition", &BeganLeading::partition), EventField("epoch", &BeganLeading::epoch),
      EventField("end", &BeganLeading::end), EventField("watermark", &BeganLeading::watermark)};
};

}  // namespace faultline
