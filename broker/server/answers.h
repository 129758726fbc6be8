// Trace events that say what a response confirms or reveals. They are read from the finished
// response, and not from the code that has made it. The simulator checks each one against the logs
// at that moment (docs/concepts/verdicts.md#answers).
#pragma once

#include <cstdint>
#include <string_view>
#include <tuple>

#include "runtime/trace_event.h"

namespace faultline {
namespace metadata {
class ClusterImage;
}
namespace protocol {
struct DeleteRecordsResponse;
struct FetchResponse;
struct ListOffsetsResponse;
struct ProduceResponse;
}  // namespace protocol

/// The calling fiber begins a request. Its steps of coordinators from now on are for that request.
inline constexpr TracePoint request_begins{"answer.begun", TraceLevel::debug};

/// The calling fiber has finished that request.
struct RequestAnswered {
  std::string_view api;
  bool has_error = false;  // Whether any part of the response has an error.

  static constexpr TracePoint point{"answer.given", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("api", &RequestAnswered::api),
                                     EventField("error", &RequestAnswered::has_error)};
};

/// A response makes a claim about the records of a partition below `end`.
struct OffsetAnswered {
  enum Claim : std::uint8_t { acks_all, acks_leader, fetched, listed, deleted };

  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t end = 0;
  std::uint8_t claim = acks_all;

  static constexpr TracePoint point{"answer.offset", TraceLevel::debug};
  static constexpr std::tuple fields{EventField("topic", &OffsetAnswered::topic),
                                     EventField("partition", &OffsetAnswered::partition),
                                     EventField("end", &OffsetAnswered::end),
                                     EventField("claim", &OffsetAnswered::claim)};
};

// These functions emit the events of one response. They do not suspend.
void trace_produced(Trace& trace, const protocol::ProduceResponse& response, std::int16_t acks);
/// Requires: the response is for a consumer.
void trace_fetched(Trace& trace, const protocol::FetchResponse& response,
                   const metadata::ClusterImage& image);
void trace_claims(Trace& trace, const protocol::ListOffsetsResponse& response);
void trace_claims(Trace& trace, const protocol::DeleteRecordsResponse& response);

}  // namespace faultline
