// OffsetForLeaderEpoch: returns where a leader epoch ends in the leader's log. A consumer truncates
// what it has read to that offset (KIP-320).
#include "broker/server/handlers/for_each_partition.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::OffsetForLeaderEpochResponse handle(
    HandlerContext context, const protocol::OffsetForLeaderEpochRequest& request) {
  using Request = protocol::OffsetForLeaderEpochRequest;
  using Response = protocol::OffsetForLeaderEpochResponse;
  const auto find = [&](const std::string& topic,
                        const Request::Topic::Partition& wanted) -> Outcome<EpochEnd> {
    const std::shared_ptr<Partition> partition =
        TRY(context.broker.replicas().partition(topic, wanted.partition));
    TRY(partition->check_leader_epoch(wanted.current_leader_epoch));
    return partition->end_of_epoch(wanted.leader_epoch);
  };
  return for_each_partition<Response>(
      {context.env.clock, context.caller}, request, find,
      [](Response::Topic::Partition& response, const EpochEnd& found) {
        response.leader_epoch = found.epoch;
        response.end_offset = found.end_offset;
      });
}

}  // namespace faultline
