#include "broker/server/answers.h"

#include <algorithm>

#include "broker/metadata/image.h"
#include "broker/protocol/messages/delete_records.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/protocol/messages/list_offsets.h"
#include "broker/protocol/messages/produce.h"
#include "broker/protocol/record_batch.h"

namespace faultline {
namespace {

using protocol::ErrorCode;

std::int64_t end_of_last_batch(const protocol::Records& records) {
  std::int64_t end = 0;
  if (records.empty()) return end;
  protocol::BatchIterator batches(records.parts().back());
  for (auto batch = batches.next(); batch && *batch; batch = batches.next())
    end = (*batch)->next_offset();
  return end;
}

}  // namespace

void trace_produced(Trace& trace, const protocol::ProduceResponse& response, std::int16_t acks) {
  if (!trace.enabled(OffsetAnswered::point.level) || acks == 0) return;
  const std::uint8_t claim = acks == 1 ? OffsetAnswered::acks_leader : OffsetAnswered::acks_all;
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partition_responses) {
      if (one.error_code == ErrorCode::none)
        emit_event(trace, OffsetAnswered{topic.name, one.index, one.base_offset + 1, claim});
    }
  }
}

void trace_fetched(Trace& trace, const protocol::FetchResponse& response,
                   const metadata::ClusterImage& image) {
  if (!trace.enabled(OffsetAnswered::point.level)) return;
  for (const auto& topic : response.responses) {
    const metadata::TopicImage* const known = image.topic(topic.topic_id);
    const std::string_view name = known != nullptr ? known->name : topic.topic;
    for (const auto& one : topic.partitions) {
      if (one.error_code != ErrorCode::none) continue;
      const std::int64_t end =
          std::max({one.high_watermark, one.last_stable_offset, end_of_last_batch(one.records)});
      emit_event(trace, OffsetAnswered{name, one.partition_index, end, OffsetAnswered::fetched});
    }
  }
}

void trace_claims(Trace& trace, const protocol::ListOffsetsResponse& response) {
  for (const auto& topic : response.topics) {
    for (const auto& one : topic.partitions) {
      if (one.error_code != ErrorCode::none) continue;
      // With a timestamp, the offset is that of a record. Without one, it is an end of the log.
      const std::int64_t end = one.offset + (one.timestamp >= 0 ? 1 : 0);
      emit_event(trace,
                 OffsetAnswered{topic.name, one.partition_index, end, OffsetAnswered::listed});
    }
  }
}

void trace_claims(Trace& trace, const protocol::DeleteRecordsResponse& response) {
  for (const auto& topic : response.topics) {
    for (const auto& one : topic.partitions) {
      if (one.error_code == ErrorCode::none)
        emit_event(trace, OffsetAnswered{topic.name, one.partition_index, one.low_watermark,
                                         OffsetAnswered::deleted});
    }
  }
}

}  // namespace faultline
