#include "harness/systems/kafka/programs/wire_log.h"

#include <algorithm>

#include "broker/client/record.h"
#include "broker/protocol/messages.h"
#include "broker/protocol/record.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;

template <class M>
M& message_as(const WireLog::Message& message) {
  return *static_cast<M*>(message.get());
}

// Calls `use` with each error code of the response. Returns: the retriable error for this kind; none if it is not known here.
template <class Use>
ErrorCode for_each_error(ApiKey api, const WireLog::Message& response, Use use) {
  using namespace protocol;
  const auto of_partitions = [&](auto& topics, ErrorCode retriable) {
    for (auto& topic : topics) {
      for (auto& partition : topic.partitions) use(partition.error_code);
    }
    return retriable;
  };
  const auto of_coordinator = [&](auto& message) {
    use(message.error_code);
    return ErrorCode::coordinator_not_available;
  };
  switch (api) {
    case ApiKey::produce:
      for (auto& topic : message_as<ProduceResponse>(response).responses) {
        for (auto& partition : topic.partition_responses) use(partition.error_code);
      }
      return ErrorCode::request_timed_out;
    case ApiKey::fetch: return of_partitions(message_as<FetchResponse>(response).responses, ErrorCode::not_leader_or_follower);
    case ApiKey::list_offsets:
      return of_partitions(message_as<ListOffsetsResponse>(response).topics, ErrorCode::not_leader_or_follower);
    case ApiKey::offset_commit:
      return of_partitions(message_as<OffsetCommitResponse>(response).topics, ErrorCode::coordinator_not_available);
    case ApiKey::txn_offset_commit:
      return of_partitions(message_as<TxnOffsetCommitResponse>(response).topics, ErrorCode::coordinator_not_available);
    case ApiKey::end_txn: return of_coordinator(message_as<EndTxnResponse>(response));
    case ApiKey::add_offsets_to_txn: return of_coordinator(message_as<AddOffsetsToTxnResponse>(response));
    case ApiKey::init_producer_id: return of_coordinator(message_as<InitProducerIdResponse>(response));
    case ApiKey::sync_group: return of_coordinator(message_as<SyncGroupResponse>(response));
    case ApiKey::heartbeat: return of_coordinator(message_as<HeartbeatResponse>(response));
    default: return ErrorCode::none;
  }
}

ErrorCode retriable_error_of(ApiKey api) {
  return for_each_error(api, protocol::response_of(api).make(), [](ErrorCode&) {});
}

// Up to the first one that cannot be read.
std::vector<protocol::BatchView> batches_in(const codec::Records& records) {
  std::vector<protocol::BatchView> batches;
  protocol::BatchIterator iterator(records.joined());
  for (auto batch = iterator.next(); batch && *batch; batch = iterator.next()) batches.push_back(**batch);
  return batches;
}

}  // namespace

bool has_retriable_error(ApiKey api) { return retriable_error_of(api) != ErrorCode::none; }

ErrorCode give_retriable_error(ApiKey api, const WireLog::Message& response) {
  const ErrorCode retriable = retriable_error_of(api);
  for_each_error(api, response, [&](ErrorCode& code) { code = retriable; });
  if (api != ApiKey::fetch) return retriable;
  for (auto& topic : message_as<protocol::FetchResponse>(response).responses) {
    for (auto& partition : topic.partitions) partition.records = {};
  }
  return retriable;
}

// Newer versions of requests name a topic by its id.
std::string WireLog::partition_name(const std::string& topic, const Uuid& id, std::int32_t index) const {
  const auto known = topics_.find(id);
  return (topic.empty() && known != topics_.end() ? known->second : topic) + "-" + std::to_string(index);
}

template <class Request>
void WireLog::read_commit(Exchange& exchange, const Request& request) const {
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions)
      exchange.offsets.push_back(
          {partition_name(topic.name, topic.topic_id, partition.partition_index), 0, partition.committed_offset});
  }
}

void WireLog::read_produce(Exchange& exchange, const Message& request) const {
  const auto& produce = message_as<protocol::ProduceRequest>(request);
  exchange.acks = produce.acks;
  exchange.is_transactional = produce.transactional_id.has_value();
  for (const auto& topic : produce.topic_data) {
    for (const auto& partition : topic.partition_data) {
      const std::string name = partition_name(topic.name, topic.topic_id, partition.index);
      for (const protocol::BatchView& batch : batches_in(partition.records)) {
        ProducedBatch& noted = exchange.batches.emplace_back(
            ProducedBatch{name, batch.producer_id(), batch.producer_epoch(), batch.base_sequence()});
        const Result<std::vector<protocol::Record>> records = protocol::read_records(batch);
        if (!records) continue;
        for (const protocol::Record& record : *records)
          noted.records.push_back(
              identity_.of_record(name.substr(0, name.rfind('-')), client::text_of(record.key), client::text_of(record.value)));
      }
    }
  }
}

void WireLog::read_request(Exchange& exchange, const Message& request) {
  using namespace protocol;
  switch (exchange.api) {
    case ApiKey::produce: return read_produce(exchange, request);
    case ApiKey::offset_commit: return read_commit(exchange, message_as<OffsetCommitRequest>(request));
    case ApiKey::txn_offset_commit: return read_commit(exchange, message_as<TxnOffsetCommitRequest>(request));
    case ApiKey::end_txn: exchange.commits = message_as<EndTxnRequest>(request).committed; return;
    case ApiKey::join_group:
      session_timeout = std::max<Duration>(session_timeout, message_as<JoinGroupRequest>(request).session_timeout_ms * 1ms);
      return;
    case ApiKey::list_offsets:
      for (const auto& topic : message_as<ListOffsetsRequest>(request).topics) {
        for (const auto& partition : topic.partitions) exchange.asks_for_end = exchange.asks_for_end || partition.timestamp == -1;
      }
      return;
    case ApiKey::fetch:
      for (const auto& topic : message_as<FetchRequest>(request).topics) {
        for (const auto& partition : topic.partitions)
          positions[{exchange.start, partition_name(topic.topic, topic.topic_id, partition.partition)}] = partition.fetch_offset;
      }
      return;
    default: return;
  }
}

void WireLog::note_committed(const std::vector<OffsetSpan>& offsets) {
  for (const OffsetSpan& span : offsets) committed[span.partition] = span.end;
}

void WireLog::read_response(Exchange& exchange, const Message& response) {
  using namespace protocol;
  for_each_error(exchange.api, response, [&](ErrorCode code) {
    if (exchange.error == ErrorCode::none) exchange.error = code;
  });
  exchange.was_carried_out = exchange.error == ErrorCode::none;
  const auto note_stored = [&](const auto& topics) {
    for (const auto& topic : topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.committed_offset >= 0)
          committed[partition_name(topic.name, topic.topic_id, partition.partition_index)] = partition.committed_offset;
      }
    }
  };
  switch (exchange.api) {
    case ApiKey::metadata:
      for (const auto& topic : message_as<MetadataResponse>(response).topics) {
        if (topic.name) topics_[topic.topic_id] = *topic.name;
      }
      return;
    case ApiKey::fetch:
      for (const auto& topic : message_as<FetchResponse>(response).responses) {
        for (const auto& partition : topic.partitions) {
          const std::vector<BatchView> batches = batches_in(partition.records);
          const std::string name = partition_name(topic.topic, topic.topic_id, partition.partition_index);
          if (batches.empty()) continue;
          exchange.offsets.push_back(
              {name, std::max(batches.front().base_offset(), positions[{exchange.start, name}]), batches.back().next_offset()});
        }
      }
      return;
    case ApiKey::list_offsets:
      for (const auto& topic : message_as<ListOffsetsResponse>(response).topics) {
        for (const auto& partition : topic.partitions)
          exchange.offsets.push_back({partition_name(topic.name, {}, partition.partition_index), 0, partition.offset});
      }
      return;
    case ApiKey::offset_fetch:
      note_stored(message_as<OffsetFetchResponse>(response).topics);
      exchange.error = message_as<OffsetFetchResponse>(response).error_code;
      for (const auto& group : message_as<OffsetFetchResponse>(response).groups) {
        note_stored(group.topics);
        exchange.error = group.error_code;
      }
      return;
    case ApiKey::offset_commit:
      if (exchange.was_carried_out) note_committed(exchange.offsets);
      return;
    case ApiKey::txn_offset_commit:
      if (exchange.was_carried_out) std::ranges::copy(exchange.offsets, std::back_inserter(in_transaction_[exchange.start]));
      return;
    case ApiKey::end_txn:
      if (exchange.was_carried_out && exchange.commits) note_committed(in_transaction_[exchange.start]);
      if (exchange.was_carried_out) in_transaction_.erase(exchange.start);
      return;
    default: return;
  }
}

}  // namespace faultline::harness
