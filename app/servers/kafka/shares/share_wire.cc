// The part of WireLog that decodes the requests of share groups (KIP-932) and their responses.
//
// A client sends acknowledgements in a ShareAcknowledge or inside its next ShareFetch. Both become
// the same ShareAck, and so do those of the implicit mode, which the wire does not distinguish.

#include <algorithm>

#include "app/servers/kafka/wire_log.h"
#include "broker/protocol/messages/share_group.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;

void add_share_acks(const std::string& partition, const protocol::AcknowledgementBatch& batch,
                    std::vector<ShareAck>& acks) {
  const std::vector<protocol::AcknowledgeType>& types = batch.acknowledge_types;
  if (batch.first_offset < 0 || batch.last_offset < batch.first_offset) return;
  if (types.size() == 1)
    return acks.push_back({partition, batch.first_offset, batch.last_offset, types.front()});
  if (batch.last_offset - batch.first_offset != std::ssize(types) - 1) return;

  for (std::size_t index = 0; index < types.size(); ++index) {
    const std::int64_t offset = batch.first_offset + static_cast<std::int64_t>(index);
    if (index == 0 || types[index] != types[index - 1])
      acks.push_back({partition, offset, offset, types[index]});
    acks.back().last = offset;
  }
}

template <class Request>
void read_session_request(Exchange& exchange, const Request& request, const WireLog& log) {
  SharePart& part = exchange.share;
  part.group = request.group_id.value_or("");
  part.member = request.member_id.value_or("");
  part.closes_session = request.share_session_epoch == protocol::closing_share_epoch;
  exchange.traits.has_fetch_session = request.share_session_epoch > protocol::opening_share_epoch;
  for (const protocol::ShareTopic& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      part.partitions.push_back(log.partition_name("", topic.topic_id, partition.partition_index));
      for (const protocol::AcknowledgementBatch& batch : partition.acknowledgement_batches)
        add_share_acks(part.partitions.back(), batch, part.acks);
    }
  }
}

/// Returns the result of the partition's acknowledgements, or nothing if the response has none.
template <class Response>
std::optional<ErrorCode> ack_result_in(const Response& response, const std::string& name,
                                       const WireLog& log) {
  if (response.error_code != ErrorCode::none) return response.error_code;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (log.partition_name("", topic.topic_id, partition.partition_index) != name) continue;
      if constexpr (requires { partition.acknowledge_error_code; }) {
        return partition.acknowledge_error_code;
      } else {
        return partition.error_code;
      }
    }
  }
  return std::nullopt;
}

/// After any other error, the broker may have stored the acknowledgement all the same.
bool refuses_share_ack(ErrorCode code) {
  using enum ErrorCode;
  return code == invalid_record_state || code == invalid_request ||
         code == share_session_not_found || code == invalid_share_session_epoch;
}

}  // namespace

void WireLog::read_share_request(Exchange& exchange, const Message& request) {
  using namespace protocol;
  if (exchange.api == ApiKey::share_fetch)
    return read_session_request(exchange, message_as<ShareFetchRequest>(request), *this);
  if (exchange.api == ApiKey::share_acknowledge)
    return read_session_request(exchange, message_as<ShareAcknowledgeRequest>(request), *this);

  const auto& heartbeat = message_as<ShareGroupHeartbeatRequest>(request);
  exchange.share.group = heartbeat.group_id;
  if (!heartbeat.subscribed_topic_names) return;
  for (const std::string& topic : *heartbeat.subscribed_topic_names) {
    subscribed_topics_.insert(topic);
    shares.group_of[topic] = heartbeat.group_id;
  }
}

std::optional<ErrorCode> WireLog::result_of(const ShareAck& ack, ApiKey api,
                                            const Message& response) const {
  using namespace protocol;
  return api == ApiKey::share_fetch
             ? ack_result_in(message_as<ShareFetchResponse>(response), ack.partition, *this)
             : ack_result_in(message_as<ShareAcknowledgeResponse>(response), ack.partition, *this);
}

void WireLog::read_share_response(Exchange& exchange, const Message& response) {
  for (ShareAck& ack : exchange.share.acks) {
    const std::optional<ErrorCode> result = result_of(ack, exchange.api, response);
    if (result == ErrorCode::none) ack.effect = ShareAck::Effect::applied;
    if (result && refuses_share_ack(*result)) ack.effect = ShareAck::Effect::refused;
  }
  if (exchange.api != ApiKey::share_fetch) return;

  const auto& fetched = message_as<protocol::ShareFetchResponse>(response);
  if (fetched.error_code != ErrorCode::none) return;
  // Only by now has the group chosen where it starts, so that the input can begin.
  for (const std::string& name : exchange.share.partitions)
    positions.try_emplace({exchange.start, name});

  // A lock limits the time for a member's work, as the rebalance timeout of a consumer group does.
  const Duration lock = fetched.acquisition_lock_timeout_ms * 1ms;
  timeouts.redelivery = std::max(timeouts.redelivery, lock);
  timeouts.rebalance = std::max(timeouts.rebalance, lock);

  for (const auto& topic : fetched.responses) {
    for (const auto& partition : topic.partitions) {
      const std::string name = partition_name("", topic.topic_id, partition.partition_index);
      for (const protocol::AcquiredRecords& range : partition.acquired_records)
        add_fetched(exchange,
                    {name, range.first_offset, range.last_offset + 1, 0, range.delivery_count},
                    partition.records);
    }
  }
}

}  // namespace faultline::harness
