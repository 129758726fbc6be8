// ListOffsets: finds the offset for a timestamp, or for a special value: latest, earliest, or the
// greatest timestamp.
#include <array>

#include "broker/server/handlers/for_each_partition.h"
#include "broker/server/handlers/handler.h"

namespace faultline {
namespace {

/// Clients of older versions do not know OFFSET_NOT_AVAILABLE. LEADER_NOT_AVAILABLE makes them ask
/// again later, too.
ErrorCode known_to_version(ErrorCode code, protocol::Version version) {
  constexpr protocol::Version offset_not_available_since = 5;
  if (code == ErrorCode::offset_not_available && version < offset_not_available_since)
    return ErrorCode::leader_not_available;
  return code;
}

// The first request version that supports each of the special timestamps -1, -2, and so on.
constexpr std::array<protocol::Version, 6> special_timestamp_since{0, 0, 7, 8, 9, 11};
// The timestamps -5 and -6 ask about tiered storage. This broker has no tiered storage, so there is
// no such offset.
constexpr std::int64_t latest_tiered_timestamp = -5;
// Tools that compare replicas send this replica id. Followers respond to such requests too.
constexpr std::int32_t debugging_replica_id = -2;

bool supports_timestamp(protocol::Version version, std::int64_t timestamp) {
  if (timestamp >= 0) return true;
  const auto index = static_cast<std::size_t>(-(timestamp + 1));
  return index < special_timestamp_since.size() && version >= special_timestamp_since[index];
}

}  // namespace

protocol::ListOffsetsResponse handle(HandlerContext context,
                                     const protocol::ListOffsetsRequest& request,
                                     protocol::Version version) {
  using Request = protocol::ListOffsetsRequest;
  using Response = protocol::ListOffsetsResponse;
  const ReadFrom from =
      request.replica_id == debugging_replica_id ? ReadFrom::any_replica : ReadFrom::leader;
  const auto find = [&](const std::string& topic,
                        const Request::Topic::Partition& wanted) -> Outcome<OffsetAndTimestamp> {
    const std::int64_t asked = wanted.timestamp;
    if (!supports_timestamp(version, asked))
      return ApiError(ErrorCode::unsupported_version, "no such special timestamp");

    const std::shared_ptr<Partition> partition =
        TRY(context.broker.replicas().partition(topic, wanted.partition_index));
    TRY(partition->check_leader_epoch(wanted.current_leader_epoch, from));
    if (asked <= latest_tiered_timestamp) return OffsetAndTimestamp{};
    Outcome<OffsetAndTimestamp> found =
        partition->find_offset(asked, from, consumer_with(request.isolation_level));
    if (!found)
      return ApiError(known_to_version(found.error().code, version), found.error().message);
    return found;
  };

  return for_each_partition<Response>(
      {context.env.clock, context.caller}, request, find,
      [](Response::Topic::Partition& response, const OffsetAndTimestamp& found) {
        response.offset = found.offset;
        response.timestamp = found.timestamp_ms;
        response.leader_epoch = found.leader_epoch;
      });
}

}  // namespace faultline
