#include "broker/client/consumer/share_session.h"

#include <utility>

#include "broker/catalog/counters.h"
#include "broker/client/consumer/fetched.h"

namespace faultline::client {
namespace {

using protocol::AcknowledgementBatch;
using protocol::AcknowledgeType;
using protocol::ErrorCode;

constexpr std::size_t unpacked_batch_bytes_max = 128 << 20;

std::int32_t share_epoch_after(std::int32_t epoch) {
  if (epoch == protocol::opening_share_epoch) return first_value(counters::session_epoch, 1);
  return epoch == INT32_MAX ? 1 : epoch + 1;
}

// Joins adjacent offsets, so that a batch has either one type or one for each offset.
void join_acknowledgement(std::vector<AcknowledgementBatch>& batches,
                          const AcknowledgementBatch& next) {
  if (batches.empty()) return batches.push_back(next);
  AcknowledgementBatch& last = batches.back();
  // Compaction has removed a record that the user still held, and a gap covers it.
  if (next.first_offset <= last.last_offset) return;
  if (next.first_offset > last.last_offset + 1) return batches.push_back(next);

  if (last.acknowledge_types != next.acknowledge_types) {
    const bool has_each = std::ssize(last.acknowledge_types) > last.last_offset - last.first_offset;
    if (!has_each || next.first_offset != next.last_offset) return batches.push_back(next);
    last.acknowledge_types.push_back(next.acknowledge_types.front());
  }
  last.last_offset = next.last_offset;
}

void add_share_partition(std::vector<protocol::ShareTopic>& topics, const TopicIdPartition& id,
                         const ShareExchange::Part& part) {
  if (topics.empty() || topics.back().topic_id != id.topic_id) topics.push_back({id.topic_id, {}});
  topics.back().partitions.push_back({id.partition, part.acknowledgements});
}

}  // namespace

bool ShareSession::has_acknowledgements(const Partitions& except) const {
  for (const auto& [id, queued] : queued_) {
    if (!except.contains(id)) return true;
  }
  return false;
}

bool ShareSession::acknowledge(const AcquiredRecord& record, AcknowledgeType type) {
  ENSURE(record.broker == broker_);
  if (record.session != number_) return false;
  queue({record.topic_id, record.partition.partition}, record.partition,
        {record.offset, record.offset, {type}});
  return true;
}

void ShareSession::queue(const TopicIdPartition& id, const TopicPartition& partition,
                         AcknowledgementBatch batch) {
  Queued& queued = queued_[id];
  queued.partition = partition;
  const std::int64_t first = batch.first_offset;
  queued.batches[first] = std::move(batch);
}

void ShareSession::restart() {
  ++number_;
  epoch_ = protocol::opening_share_epoch;
  partitions_.clear();
  queued_.clear();
}

// Returns whether one of the acknowledgements is a renewal.
bool ShareSession::take_queued(ShareExchange& exchange) {
  bool renews = false;
  for (const auto& [id, queued] : queued_) {
    ShareExchange::Part& part = exchange.parts[id];
    part.partition = queued.partition;
    // A response that leaves the partition out has not confirmed anything.
    part.acknowledge_error = ErrorCode::unknown_server_error;
    for (const auto& [first, batch] : queued.batches) {
      renews = renews || batch.acknowledge_types.front() == AcknowledgeType::renew;
      join_acknowledgement(part.acknowledgements, batch);
    }
  }
  queued_.clear();
  return renews;
}

ShareExchange ShareSession::begin(protocol::ShareFetchRequest& request, const Partitions& wanted) {
  ENSURE(!has_acknowledgements(wanted));
  ShareExchange exchange{.broker = broker_, .epoch = epoch_};
  request.share_session_epoch = epoch_;
  request.is_renew_ack = take_queued(exchange);
  if (request.is_renew_ack)
    request.max_wait_ms = request.min_bytes = request.max_bytes = request.max_records = 0;
  exchange.records_max = request.max_records;

  for (const auto& [id, partition] : wanted) {
    ShareExchange::Part& part = exchange.parts[id];
    part.partition = partition;
    if (partitions_.erase(id) == 0 || !part.acknowledgements.empty())
      add_share_partition(request.topics, id, part);
  }
  auto& forgotten = request.forgotten_topics_data;
  for (const auto& [id, partition] : partitions_) {
    if (forgotten.empty() || forgotten.back().topic_id != id.topic_id)
      forgotten.push_back({id.topic_id, {}});
    forgotten.back().partitions.push_back(id.partition);
  }
  partitions_ = wanted;
  return exchange;
}

ShareExchange ShareSession::begin(protocol::ShareAcknowledgeRequest& request, bool closes) {
  ENSURE(is_open());
  request.share_session_epoch = closes ? protocol::closing_share_epoch : epoch_;
  ShareExchange exchange{.broker = broker_, .epoch = request.share_session_epoch};
  request.is_renew_ack = take_queued(exchange);
  for (const auto& [id, part] : exchange.parts) add_share_partition(request.topics, id, part);
  return exchange;
}

ClientResult<> ShareSession::end(ShareExchange& exchange,
                                 const protocol::ShareFetchResponse& response) {
  if (response.error_code != ErrorCode::none) return ClientError(response.error_code, "ShareFetch");
  epoch_ = share_epoch_after(epoch_);
  for (const auto& topic : response.responses) {
    for (const auto& said : topic.partitions) {
      const auto found = exchange.parts.find({topic.topic_id, said.partition_index});
      if (found == exchange.parts.end()) {
        if (said.acquired_records.empty()) continue;
        return Error(Errc::malformed, "ShareFetch has acquired records outside its session");
      }
      auto& [id, part] = *found;
      part.fetch_error = said.error_code;
      part.fetch_error_message = said.error_message.value_or("");
      part.acknowledge_error = said.acknowledge_error_code;
      part.acquired = said.acquired_records;
      if (!part.acquired.empty()) TRY(unpack(id, part, said.records.joined()));
    }
  }
  return {};
}

ClientResult<> ShareSession::end(ShareExchange& exchange,
                                 const protocol::ShareAcknowledgeResponse& response) {
  if (response.error_code != ErrorCode::none)
    return ClientError(response.error_code, "ShareAcknowledge");
  epoch_ = share_epoch_after(epoch_);
  for (const auto& topic : response.responses) {
    for (const auto& said : topic.partitions) {
      const auto found = exchange.parts.find({topic.topic_id, said.partition_index});
      if (found != exchange.parts.end()) found->second.acknowledge_error = said.error_code;
    }
  }
  if (exchange.epoch == protocol::closing_share_epoch) restart();
  return {};
}

// A response has whole batches, whose other records may be finished or held by other members.
Result<> ShareSession::unpack(const TopicIdPartition& id, ShareExchange::Part& part,
                              const Slice& batches) {
  std::int64_t position = 0;
  std::vector<ConsumerRecord> records;
  FetchedBatches fetched = TRY(FetchedBatches::cut(batches, position, {}));
  TRY(fetched.take(part.partition, SIZE_MAX, unpacked_batch_bytes_max, position, records));

  // A gap finishes its offsets, so bytes that cannot be read must not pass for one.
  if (part.acquired.back().last_offset >= position) {
    protocol::BatchIterator all(batches);
    for (bool has_more = true; has_more;) has_more = TRY(all.next()).has_value();
    if (!all.rest().empty())
      return Error(Errc::malformed, "a ShareFetch ends within the batch of an acquired record");
  }

  std::int64_t next = 0;
  const auto skip_to = [&](std::int64_t offset) {
    if (next < offset) queue(id, part.partition, {next, offset - 1, {AcknowledgeType::gap}});
    next = offset;
  };
  auto record = records.begin();
  for (const auto& [first, last, count] : part.acquired) {
    if (first < next || last < first || last == INT64_MAX)
      return Error(Errc::malformed, "the acquired ranges of a ShareFetch do not ascend");
    for (next = first; record != records.end() && record->offset <= last; ++record) {
      if (record->offset < next) continue;
      skip_to(record->offset);
      ++next;
      record->topic_id = id.topic_id;
      part.records.push_back({std::move(*record), count, broker_, number_});
    }
    skip_to(last + 1);
  }
  return {};
}

}  // namespace faultline::client
