#include "app/servers/kafka/responses.h"

#include <algorithm>

#include "broker/protocol/messages.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;

/// Casts the response to its concrete type and passes it to `use`.
template <class Use>
void visit_response(ApiKey api, const WireLog::Message& response, Use use) {
  using namespace protocol;
  switch (api) {
    case ApiKey::produce: return use(message_as<ProduceResponse>(response));
    case ApiKey::fetch: return use(message_as<FetchResponse>(response));
    case ApiKey::list_offsets: return use(message_as<ListOffsetsResponse>(response));
    case ApiKey::offset_for_leader_epoch:
      return use(message_as<OffsetForLeaderEpochResponse>(response));
    case ApiKey::metadata: return use(message_as<MetadataResponse>(response));
    case ApiKey::find_coordinator: return use(message_as<FindCoordinatorResponse>(response));
    case ApiKey::offset_fetch: return use(message_as<OffsetFetchResponse>(response));
    case ApiKey::offset_commit: return use(message_as<OffsetCommitResponse>(response));
    case ApiKey::txn_offset_commit: return use(message_as<TxnOffsetCommitResponse>(response));
    case ApiKey::join_group: return use(message_as<JoinGroupResponse>(response));
    case ApiKey::sync_group: return use(message_as<SyncGroupResponse>(response));
    case ApiKey::heartbeat: return use(message_as<HeartbeatResponse>(response));
    case ApiKey::consumer_group_heartbeat:
      return use(message_as<ConsumerGroupHeartbeatResponse>(response));
    case ApiKey::share_group_heartbeat:
      return use(message_as<ShareGroupHeartbeatResponse>(response));
    case ApiKey::share_fetch: return use(message_as<ShareFetchResponse>(response));
    case ApiKey::share_acknowledge: return use(message_as<ShareAcknowledgeResponse>(response));
    case ApiKey::leave_group: return use(message_as<LeaveGroupResponse>(response));
    case ApiKey::init_producer_id: return use(message_as<InitProducerIdResponse>(response));
    case ApiKey::add_partitions_to_txn:
      return use(message_as<AddPartitionsToTxnResponse>(response));
    case ApiKey::add_offsets_to_txn: return use(message_as<AddOffsetsToTxnResponse>(response));
    case ApiKey::end_txn: return use(message_as<EndTxnResponse>(response));
    case ApiKey::delete_records: return use(message_as<DeleteRecordsResponse>(response));
    default: return;
  }
}

/// Returns the first error code in a response or in any of its parts.
template <class Part>
ErrorCode error_in(const Part& part) {
  ErrorCode found = ErrorCode::none;
  if constexpr (requires { part.error_code; }) found = part.error_code;
  if constexpr (requires { part.partition_error_code; }) found = part.partition_error_code;
  if constexpr (requires { part.acknowledge_error_code; }) {
    if (found == ErrorCode::none) found = part.acknowledge_error_code;
  }

  const auto search = [&](const auto& parts) {
    for (const auto& inner : parts) {
      if (found == ErrorCode::none) found = error_in(inner);
    }
  };
  if constexpr (requires { part.responses; }) search(part.responses);
  if constexpr (requires { part.partition_responses; }) search(part.partition_responses);
  if constexpr (requires { part.groups; }) search(part.groups);
  if constexpr (requires { part.topics; }) search(part.topics);
  if constexpr (requires { part.partitions; }) search(part.partitions);
  if constexpr (requires { part.coordinators; }) search(part.coordinators);
  if constexpr (requires { part.results_by_topic_v3_and_below; })
    search(part.results_by_topic_v3_and_below);
  if constexpr (requires { part.results_by_partition; }) search(part.results_by_partition);
  return found;
}

void fail_partition(protocol::FetchResponse::Topic::Partition& partition, ErrorCode code) {
  const std::int32_t index = partition.partition_index;
  partition = {};
  partition.partition_index = index;
  partition.error_code = code;
  partition.high_watermark = -1;
}

void fail_partition(protocol::ListOffsetsResponse::Topic::Partition& partition, ErrorCode code) {
  partition = {.partition_index = partition.partition_index, .error_code = code};
}

void fail_partition(protocol::OffsetForLeaderEpochResponse::Topic::Partition& partition,
                    ErrorCode code) {
  partition = {.error_code = code, .partition = partition.partition};
}

void fail_partition(protocol::OffsetFetchResponse::Topic::Partition& partition, ErrorCode code) {
  partition = {.partition_index = partition.partition_index,
               .committed_offset = -1,
               .metadata = "",
               .error_code = code};
}

constexpr protocol::ShareLeader unknown_share_leader{-1, -1};

// Records that the broker has locked are passed on, because to hide them would cost an attempt.
void fail_partition(protocol::ShareFetchResponse::Topic::Partition& partition, ErrorCode code) {
  if (!partition.acquired_records.empty()) return;
  partition.error_code = code;
  partition.current_leader = unknown_share_leader;
}

void fail_partition(protocol::ShareAcknowledgeResponse::Topic::Partition& partition,
                    ErrorCode code) {
  partition.error_code = code;
  partition.current_leader = unknown_share_leader;
}

/// Fails the acknowledgements inside a ShareFetch, and leaves its records alone.
void fail_piggybacked(const protocol::ShareFetchRequest& request,
                      protocol::ShareFetchResponse& response, ErrorCode code) {
  std::set<std::pair<Uuid, std::int32_t>> with_acks;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      if (!partition.acknowledgement_batches.empty())
        with_acks.emplace(topic.topic_id, partition.partition_index);
    }
  }
  for (auto& topic : response.responses) {
    for (auto& partition : topic.partitions) {
      if (!with_acks.contains({topic.topic_id, partition.partition_index})) continue;
      partition.acknowledge_error_code = code;
      partition.current_leader = unknown_share_leader;
    }
  }
}

bool ends_share_session(ErrorCode code) {
  return code == ErrorCode::share_session_not_found ||
         code == ErrorCode::invalid_share_session_epoch;
}

template <class Topics>
void fail_partitions(Topics& topics, ErrorCode code) {
  for (auto& topic : topics) {
    for (auto& partition : topic.partitions) fail_partition(partition, code);
  }
}

void fail_produce(const protocol::ProduceRequest& request, protocol::ProduceResponse& response,
                  ErrorCode code) {
  response = {};
  for (const auto& topic : request.topic_data) {
    auto& failed = response.responses.emplace_back();
    failed.name = topic.name;
    failed.topic_id = topic.topic_id;
    for (const auto& partition : topic.partition_data) {
      auto& result = failed.partition_responses.emplace_back();
      result.index = partition.index;
      result.error_code = code;
      result.base_offset = -1;
    }
  }
}

void fail_fetch(protocol::FetchResponse& response, ErrorCode code) {
  const bool is_session_error = code == ErrorCode::fetch_session_id_not_found ||
                                code == ErrorCode::invalid_fetch_session_epoch;
  if (!is_session_error) return fail_partitions(response.responses, code);
  response = {};
  response.error_code = code;
}

template <class Request, class Response>
void fail_commit(const Request& request, Response& response, ErrorCode code) {
  response = {};
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.name, {}, topic.topic_id});
    for (const auto& partition : topic.partitions)
      response.topics.back().partitions.push_back({partition.partition_index, code});
  }
}

// Before version 2 the response has no top-level error code.
void fail_offset_fetch(protocol::OffsetFetchResponse& response, protocol::Version version,
                       ErrorCode code) {
  const bool is_partition_error = version < 2 || code == ErrorCode::unstable_offset_commit;
  const auto fail = [&](auto& group) {
    if (is_partition_error) return fail_partitions(group.topics, code);
    group.topics.clear();
    group.error_code = code;
  };
  if (response.groups.empty()) fail(response);
  std::ranges::for_each(response.groups, fail);
}

void fail_find_coordinator(protocol::FindCoordinatorResponse& response, ErrorCode code) {
  const auto fail = [&](auto& coordinator) {
    coordinator.error_code = code;
    coordinator.node_id = coordinator.port = -1;
    coordinator.host.clear();
  };
  if (response.coordinators.empty()) fail(response);
  std::ranges::for_each(response.coordinators, fail);
}

// Handles only versions up to 3, because only brokers send later versions.
void fail_add_partitions(const protocol::AddPartitionsToTxnRequest& request,
                         protocol::AddPartitionsToTxnResponse& response, ErrorCode code) {
  response = {};
  for (const auto& topic : request.v3_and_below_topics) {
    auto& failed = response.results_by_topic_v3_and_below.emplace_back();
    failed.name = topic.name;
    for (const std::int32_t index : topic.partitions)
      failed.results_by_partition.push_back({index, code});
  }
}

bool hide_in_metadata(protocol::MetadataResponse::Topic& topic,
                      const UnavailablePartition& unavailable) {
  using Partition = protocol::MetadataResponse::Topic::Partition;
  if (unavailable.kind == FaultKind::missing_topic) {
    topic.error_code = ErrorCode::unknown_topic_or_partition;
    topic.topic_id = {};
    topic.partitions.clear();
    return true;
  }

  const auto partition =
      std::ranges::find(topic.partitions, unavailable.index, &Partition::partition_index);
  if (partition == topic.partitions.end()) return false;
  if (unavailable.kind == FaultKind::missing_partition) {
    topic.partitions.erase(partition);
  } else {
    partition->error_code = ErrorCode::leader_not_available;
    partition->leader_id = -1;
  }
  return true;
}

}  // namespace

std::vector<protocol::BatchView> batches_in(const codec::Records& records) {
  std::vector<protocol::BatchView> batches;
  protocol::BatchIterator iterator(records.joined());
  for (auto batch = iterator.next(); batch && *batch; batch = iterator.next())
    batches.push_back(**batch);
  return batches;
}

ErrorCode first_error(ApiKey api, const WireLog::Message& response) {
  ErrorCode found = ErrorCode::none;
  visit_response(api, response, [&](const auto& typed) { found = error_in(typed); });
  return found;
}

void give_error(ApiKey api, protocol::Version version, const WireLog::Message& request,
                const WireLog::Message& response, ErrorCode code) {
  using namespace protocol;
  switch (api) {
    case ApiKey::produce:
      return fail_produce(message_as<ProduceRequest>(request),
                          message_as<ProduceResponse>(response), code);
    case ApiKey::fetch: return fail_fetch(message_as<FetchResponse>(response), code);
    case ApiKey::list_offsets:
      return fail_partitions(message_as<ListOffsetsResponse>(response).topics, code);
    case ApiKey::offset_for_leader_epoch:
      return fail_partitions(message_as<OffsetForLeaderEpochResponse>(response).topics, code);
    case ApiKey::offset_fetch:
      return fail_offset_fetch(message_as<OffsetFetchResponse>(response), version, code);
    case ApiKey::find_coordinator:
      return fail_find_coordinator(message_as<FindCoordinatorResponse>(response), code);
    case ApiKey::offset_commit:
      return fail_commit(message_as<OffsetCommitRequest>(request),
                         message_as<OffsetCommitResponse>(response), code);
    case ApiKey::txn_offset_commit:
      return fail_commit(message_as<TxnOffsetCommitRequest>(request),
                         message_as<TxnOffsetCommitResponse>(response), code);
    case ApiKey::add_partitions_to_txn:
      return fail_add_partitions(message_as<AddPartitionsToTxnRequest>(request),
                                 message_as<AddPartitionsToTxnResponse>(response), code);
    case ApiKey::share_fetch:
      if (ends_share_session(code)) break;
      return fail_piggybacked(message_as<ShareFetchRequest>(request),
                              message_as<ShareFetchResponse>(response), code);
    case ApiKey::share_acknowledge:
      if (ends_share_session(code)) break;
      return fail_partitions(message_as<ShareAcknowledgeResponse>(response).responses, code);
    default: break;
  }

  visit_response(api, response, [&](auto& typed) {
    typed = {};
    if constexpr (requires { typed.error_code; }) typed.error_code = code;
  });
  if (api != ApiKey::join_group) return;
  auto& joined = message_as<JoinGroupResponse>(response);
  joined.member_id = message_as<JoinGroupRequest>(request).member_id;
  joined.protocol_name = "";  // The name may be null only from version 7 on.
}

void give_throttle_time(ApiKey api, const WireLog::Message& response, Duration time) {
  const auto milliseconds =
      static_cast<std::int32_t>(std::clamp<std::int64_t>(time / 1ms, 1, INT32_MAX));
  visit_response(api, response, [&](auto& typed) { typed.throttle_time_ms = milliseconds; });
}

bool UnavailablePartition::covers(const std::string& partition) const {
  if (kind == FaultKind::missing_topic) return topic_in(partition) == topic;
  return partition == topic + "-" + std::to_string(index);
}

bool hide_partition(ApiKey api, const WireLog::Message& response,
                    const UnavailablePartition& unavailable, const WireLog& wire) {
  using namespace protocol;
  bool has_hidden = false;
  const auto hide = [&](auto& topic, const std::string& name, const Uuid& id, auto index) {
    for (auto& partition : topic.partitions) {
      if (!unavailable.covers(wire.partition_name(name, id, partition.*index))) continue;
      fail_partition(partition, ErrorCode::not_leader_or_follower);
      has_hidden = true;
    }
  };

  switch (api) {
    case ApiKey::metadata:
      for (auto& topic : message_as<MetadataResponse>(response).topics) {
        if (topic.name == unavailable.topic) has_hidden |= hide_in_metadata(topic, unavailable);
      }
      break;
    case ApiKey::fetch:
      for (auto& topic : message_as<FetchResponse>(response).responses)
        hide(topic, topic.topic, topic.topic_id, &FetchResponse::Topic::Partition::partition_index);
      break;
    case ApiKey::share_fetch:
      for (auto& topic : message_as<ShareFetchResponse>(response).responses)
        hide(topic, "", topic.topic_id, &ShareFetchResponse::Topic::Partition::partition_index);
      break;
    case ApiKey::share_acknowledge:
      for (auto& topic : message_as<ShareAcknowledgeResponse>(response).responses)
        hide(topic, "", topic.topic_id,
             &ShareAcknowledgeResponse::Topic::Partition::partition_index);
      break;
    case ApiKey::list_offsets:
      for (auto& topic : message_as<ListOffsetsResponse>(response).topics)
        hide(topic, topic.name, {}, &ListOffsetsResponse::Topic::Partition::partition_index);
      break;
    case ApiKey::offset_for_leader_epoch:
      for (auto& topic : message_as<OffsetForLeaderEpochResponse>(response).topics)
        hide(topic, topic.topic, {}, &OffsetForLeaderEpochResponse::Topic::Partition::partition);
      break;
    default: break;
  }
  return has_hidden;
}

}  // namespace faultline::harness
