#include "broker/coordinator/marker_writer.h"

#include <utility>
#include <vector>

#include "broker/metadata/topic_name.h"
#include "broker/replica/replicas.h"

namespace faultline::coordinator {
namespace {

// This timeout is short, because the other partitions of the request wait for the same response.
// The coordinator then retries.
constexpr Duration marker_commit_timeout = 250ms;

struct AppendedMarker {
  std::shared_ptr<Partition> partition;
  CommitTicket ticket;
};

Outcome<AppendedMarker> append_marker(const TransactionHost& host, const std::string& topic,
                                      std::int32_t index, const replication::Marker& marker) {
  if (marker.by_operator && marker.commit) return ApiError(ErrorCode::cluster_authorization_failed);
  if (marker.producer_id < 0 || marker.epoch < 0) return ApiError(ErrorCode::invalid_request);
  if (topic == metadata::transactions_topic) return ApiError(ErrorCode::invalid_topic_exception);

  std::shared_ptr<Partition> partition = TRY(host.replicas.partition(topic, index));
  if (partition->leads() && !partition->leading()->enough_replicas())
    return ApiError(ErrorCode::not_enough_replicas);

  // A marker in __consumer_offsets must also be applied to the group coordinator's state.
  std::shared_ptr<Shard> groups;
  if (topic == metadata::offsets_topic) {
    const Outcome<std::shared_ptr<Shard>> shard = host.offsets_shard(index);
    if (!shard) return ApiError(ErrorCode::not_leader_or_follower);
    groups = *shard;
  }

  const std::int64_t end = partition->log_end_offset();
  const CommitTicket ticket = TRY(partition->append_marker(marker));
  if (groups != nullptr && partition->log_end_offset() != end)
    groups->marker_appended(marker.producer_id, marker.commit);
  return AppendedMarker{std::move(partition), ticket};
}

replication::Marker marker_of(const protocol::WriteTxnMarkersRequest::Marker& asked,
                              MarkersFrom from) {
  return {.producer_id = asked.producer_id,
          .epoch = asked.producer_epoch,
          .commit = asked.transaction_result,
          .bumps_epoch = asked.transaction_version >= 2,
          .source = {asked.coordinator_epoch, asked.decision_offset},
          .by_operator = from == MarkersFrom::operator_tool};
}

}  // namespace

protocol::WriteTxnMarkersResponse write_markers(const TransactionHost& host,
                                                const protocol::WriteTxnMarkersRequest& request,
                                                MarkersFrom from) {
  constexpr std::int16_t acks_all = -1;
  protocol::WriteTxnMarkersResponse response;
  std::vector<std::pair<AppendedMarker, ErrorCode*>> waiting;
  for (const auto& asked : request.markers) {
    response.markers.push_back({asked.producer_id, {}});
    for (const auto& topic : asked.topics) {
      response.markers.back().topics.push_back({topic.name, {}});
      auto& responses = response.markers.back().topics.back().partitions;
      // The vector must not reallocate, because `waiting` points to its elements.
      responses.reserve(topic.partition_indexes.size());
      for (const std::int32_t index : topic.partition_indexes) {
        if (from == MarkersFrom::operator_tool) maybe_yield();
        Outcome<AppendedMarker> appended =
            append_marker(host, topic.name, index, marker_of(asked, from));
        responses.push_back({index, appended ? ErrorCode::none : appended.error().code});
        if (appended) waiting.emplace_back(*std::move(appended), &responses.back().error_code);
      }
    }
  }

  const Time deadline =
      after(host.env.clock.now(),
            from == MarkersFrom::coordinator ? marker_commit_timeout : host.commit_timeout);
  for (const auto& [appended, code] : waiting) {
    const Outcome<> committed =
        appended.partition->wait_committed(appended.ticket, acks_all, deadline);
    if (!committed) *code = committed.error().code;
  }
  return response;
}

}  // namespace faultline::coordinator
