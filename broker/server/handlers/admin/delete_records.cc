// DeleteRecords: raises the log start of partitions. The leader first deletes the records, one
// partition at a time. Then the response waits for all followers in parallel, which takes no longer
// than waiting for one follower.
#include <algorithm>
#include <map>
#include <utility>

#include "broker/metadata/topic_name.h"
#include "broker/server/handlers/for_each_partition.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::DeleteRecordsResponse handle(HandlerContext context,
                                       const protocol::DeleteRecordsRequest& request) {
  using Request = protocol::DeleteRecordsRequest;
  using Response = protocol::DeleteRecordsResponse;
  struct PendingDeletion {
    std::shared_ptr<Partition> partition;
    Deletion deletion;
  };

  std::map<std::pair<std::string, std::int32_t>, PendingDeletion> under_way;
  const auto remove = [&](const std::string& topic,
                          const Request::Topic::Partition& wanted) -> Outcome<std::int64_t> {
    if (metadata::is_internal_topic(topic)) return ApiError(ErrorCode::invalid_topic_exception);
    std::shared_ptr<Partition> partition =
        TRY(context.broker.replicas().partition(topic, wanted.partition_index));
    const Deletion deletion = TRY(partition->delete_records_before(wanted.offset));
    under_way.insert_or_assign({topic, wanted.partition_index},
                               PendingDeletion{std::move(partition), deletion});
    return deletion.offset;
  };

  Response::Topic::Partition blank;
  blank.low_watermark = -1;
  auto response = for_each_partition<Response>(
      {context.env.clock, context.caller}, request, remove,
      [](Response::Topic::Partition& result, std::int64_t deleted) {
        result.low_watermark = deleted;
      },
      blank);

  const Time deadline =
      after(context.env.clock.now(), std::chrono::milliseconds(std::max(request.timeout_ms, 0)));
  for (Response::Topic& topic : response.topics) {
    for (Response::Topic::Partition& result : topic.partitions) {
      if (result.error_code != ErrorCode::none) continue;
      const PendingDeletion& one = under_way.at({topic.name, result.partition_index});
      const Outcome<std::int64_t> low = one.partition->wait_deleted(one.deletion, deadline);
      result.low_watermark = low ? *low : blank.low_watermark;
      if (!low) result.error_code = low.error().code;
    }
  }
  return response;
}

}  // namespace faultline
