#include "broker/server/handlers/produce_refusal.h"

#include "broker/replica/trace_points.h"

namespace faultline {
namespace {

constexpr std::size_t refused_name_bytes_max = 249;  // No topic has a longer name.

// After these errors, Apache Kafka 4.4 forgets the refused batch, so the next batch runs into the
// sequence gap. This was observed with tests/ecosystem/refusals.py.
bool is_forgotten_by_kafka(ErrorCode code) {
  return code == ErrorCode::unknown_topic_or_partition ||
         code == ErrorCode::not_leader_or_follower || code == ErrorCode::not_enough_replicas;
}

bool is_sent_again_after(ErrorCode code) {
  switch (code) {
    case ErrorCode::unknown_topic_or_partition:
    case ErrorCode::unknown_topic_id:
    case ErrorCode::not_leader_or_follower:
    case ErrorCode::not_enough_replicas:
    case ErrorCode::kafka_storage_error:
    case ErrorCode::concurrent_transactions:
    case ErrorCode::throttling_quota_exceeded:
    case ErrorCode::request_timed_out:
    case ErrorCode::corrupt_message: return true;
    default: return false;
  }
}

}  // namespace

std::optional<BatchNumbers> numbers_of(const protocol::Records& records) {
  const Result<protocol::BatchView> batch = protocol::BatchView::parse(records.joined());
  if (!batch || !batch->has_producer_id() || batch->base_sequence() < 0) return std::nullopt;
  return BatchNumbers{batch->producer_id(),
                      batch->producer_epoch(),
                      {batch->base_sequence(), batch->last_sequence()},
                      batch->is_transactional()};
}

void note_refusal(HandlerContext context, const std::string& topic_name, const Uuid& topic_id,
                  std::int32_t partition, const BatchNumbers& batch, ErrorCode code) {
  if (!is_sent_again_after(code) || topic_name.size() > refused_name_bytes_max) return;
  if (!context.broker.config().own.defers_after_refusal && !batch.transactional &&
      is_forgotten_by_kafka(code))
    return;

  const TopicPartition name{topic_name.empty() ? to_string(topic_id) : topic_name, partition};
  context.broker.replicas().refused_batches().refused({name, batch.producer_id, batch.epoch},
                                                      batch.sequences);
  emit_event(context.env.trace,
             BatchRefused{to_string(name), batch.producer_id, batch.epoch, batch.sequences.last});
}

void name_refusals(HandlerContext context, const Partition& partition, const BatchNumbers& batch) {
  replication::RefusedBatches& refused = context.broker.replicas().refused_batches();
  if (refused.empty()) return;
  const TopicPartition& name = partition.topic_partition();
  refused.rename(
      {{to_string(partition.topic_id()), name.partition}, batch.producer_id, batch.epoch},
      {name, batch.producer_id, batch.epoch});
}

}  // namespace faultline
