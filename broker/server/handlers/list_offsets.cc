// ListOffsets: the offset that belongs to a timestamp, or to a special one: latest, earliest, the greatest timestamp.
#include "broker/server/handlers/answer_each.h"
#include "broker/server/handlers/handler.h"

namespace faultline {
namespace {

/// Clients of older versions do not know OFFSET_NOT_AVAILABLE. LEADER_NOT_AVAILABLE makes them ask again later, too.
ErrorCode known_to_version(ErrorCode code, protocol::Version version) {
  constexpr protocol::Version offset_not_available_since = 5;
  if (code == ErrorCode::offset_not_available && version < offset_not_available_since) return ErrorCode::leader_not_available;
  return code;
}

}  // namespace

protocol::ListOffsetsResponse handle(HandlerContext context, const protocol::ListOffsetsRequest& request,
                                     protocol::Version version) {
  using Request = protocol::ListOffsetsRequest;
  using Response = protocol::ListOffsetsResponse;
  constexpr std::int64_t max_timestamp = -3;
  constexpr std::int64_t earliest_local = -4;
  constexpr protocol::Version max_timestamp_since = 7;
  constexpr protocol::Version earliest_local_since = 8;
  const auto find = [&](const std::string& topic, const Request::Topic::Partition& wanted) -> Outcome<OffsetAndTimestamp> {
    const std::int64_t asked = wanted.timestamp;
    if ((asked == max_timestamp && version < max_timestamp_since) ||
        (asked == earliest_local && version < earliest_local_since) || asked < earliest_local) {
      return Refusal(ErrorCode::unsupported_version, "no such special timestamp");
    }
    const std::shared_ptr<Partition> partition = TRY(context.broker.replicas().partition(topic, wanted.partition_index));
    TRY(partition->check_leader_epoch(wanted.current_leader_epoch));
    Outcome<OffsetAndTimestamp> found = partition->find_offset(asked);
    if (!found) return Refusal(known_to_version(found.error().code, version), found.error().message);
    return found;
  };
  return answer_each<Response>(request, find, [](Response::Topic::Partition& answer, const OffsetAndTimestamp& found) {
    answer.offset = found.offset;
    answer.timestamp = found.timestamp_ms;
    answer.leader_epoch = found.leader_epoch;
  });
}

}  // namespace faultline
