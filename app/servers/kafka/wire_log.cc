#include "app/servers/kafka/wire_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/records/text.h"
#include "app/servers/kafka/responses.h"
#include "broker/client/record.h"
#include "broker/protocol/consumer_protocol.h"
#include "broker/protocol/messages.h"
#include "broker/protocol/record.h"

namespace faultline::harness {
namespace {

// A live member appears again with its next heartbeat.
constexpr std::size_t sessions_max = 1'000;

using protocol::ApiKey;
using protocol::ErrorCode;

// Only a bad record is that large, and a program may send it thousands of times.
constexpr std::size_t id_bytes_max = 512 << 10;
constexpr std::size_t libraries_max = 3;
constexpr std::size_t library_bytes_max = 100;

void raise_timeout(Duration& longest, std::int32_t milliseconds) {
  longest = std::max<Duration>(longest, milliseconds * 1ms);
}

void lower_timeout(Duration& shortest, std::int32_t milliseconds) {
  if (milliseconds > 0) shortest = std::min<Duration>(shortest, milliseconds * 1ms);
}

void add_contents(Exchange& exchange, const OffsetSpan& span, const protocol::BatchView& batch) {
  constexpr std::size_t content_bytes_max = 4096;
  const Result<std::vector<protocol::Record>> records = protocol::read_records(batch);
  if (!records) return;
  for (const protocol::Record& record : *records) {
    const std::string text =
        std::string(client::text_of(record.key)) + " " + std::string(client::text_of(record.value));
    if (span.first <= record.offset && record.offset < span.end)
      exchange.contents.emplace_back(topic_in(span.partition), one_line(text, content_bytes_max));
  }
}

/// Returns the records that a DeleteRecords asks to delete, or that its response reports as gone.
template <class Deleting>
std::vector<OffsetSpan> deleted_spans(const Deleting& message, const WireLog& log) {
  std::vector<OffsetSpan> spans;
  for (const auto& topic : message.topics) {
    for (const auto& partition : topic.partitions) {
      const std::string name = log.partition_name(topic.name, {}, partition.partition_index);
      if constexpr (requires { partition.offset; }) {
        spans.push_back({name, 0, partition.offset});
      } else if (partition.error_code == ErrorCode::none) {
        spans.push_back({name, 0, partition.low_watermark});
      }
    }
  }
  return spans;
}

}  // namespace

std::string WireLog::partition_name(const std::string& topic, const Uuid& id,
                                    std::int32_t index) const {
  const auto known = topics_.find(id);
  return (topic.empty() && known != topics_.end() ? known->second : topic) + "-" +
         std::to_string(index);
}

std::int64_t WireLog::committed_offset(const std::string& partition) const {
  const auto found = committed.find(partition);
  return found == committed.end() ? 0 : found->second.offset;
}

bool WireLog::has_fetched_from(const std::string& partition) const {
  return std::ranges::any_of(positions,
                             [&](const auto& entry) { return entry.first.second == partition; });
}

// confluent-kafka for Python, Go and .NET replace the name of the library with their own.
bool WireLog::uses_librdkafka() const {
  return std::ranges::any_of(libraries_, [](const auto& library) {
    return library.first.ends_with("rdkafka") || library.first.starts_with("confluent-kafka");
  });
}

void WireLog::note_libraries(std::set<std::string>& libraries) const {
  if (uses_librdkafka()) libraries.insert({"librdkafka", "properties"});
  if (joins_as_streams) libraries.insert("streams");
  for (const auto& [name, version] : libraries_) {
    if (name == "apache-kafka-java") libraries.insert({"java", "properties"});
    if (name == "kafka-python") libraries.insert("properties");
  }
}

std::string WireLog::library_text() const {
  std::vector<std::string> names;
  for (const auto& [name, version] : libraries_) names.push_back(name + " " + version);
  return names.empty() ? "the client library"
                       : fmt::format("the client library ({})", fmt::join(names, " or "));
}

template <class Request>
void WireLog::read_commit(Exchange& exchange, const Request& request) {
  groups[exchange.start].insert(request.group_id);
  exchange.has_generation = request.generation_id_or_member_epoch >= 0;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions)
      exchange.offsets.push_back(
          {partition_name(topic.name, topic.topic_id, partition.partition_index), 0,
           partition.committed_offset});
  }
}

void WireLog::read_produce(Exchange& exchange, const Message& request) {
  const auto& produce = message_as<protocol::ProduceRequest>(request);
  exchange.acks = produce.acks;
  exchange.traits.is_transactional = produce.transactional_id.has_value();
  timeouts.has_request_timeout = produce.timeout_ms > 0 || timeouts.has_request_timeout;
  lower_timeout(timeouts.shortest, produce.timeout_ms);
  last_transfer = exchange.sent;

  for (const auto& topic : produce.topic_data) {
    for (const auto& partition : topic.partition_data) {
      const std::string name = partition_name(topic.name, topic.topic_id, partition.index);
      for (const protocol::BatchView& batch : batches_in(partition.records)) {
        exchange.traits.has_producer_id = batch.producer_id() >= 0;
        ProducedBatch& noted = exchange.batches.emplace_back(ProducedBatch{
            name, batch.producer_id(), batch.producer_epoch(), batch.base_sequence()});

        const Result<std::vector<protocol::Record>> records = protocol::read_records(batch);
        if (!records) continue;
        noted.count = std::ssize(*records);
        if (keeps_contents) add_contents(exchange, {name, INT64_MIN, INT64_MAX}, batch);
        for (const protocol::Record& record : *records) {
          const WrittenRecord written{topic_in(name), std::string(client::text_of(record.key)),
                                      std::string(client::text_of(record.value))};
          std::ranges::move(identity_.of_record(written), std::back_inserter(noted.records));
        }

        records_sent += noted.records.size();
        for (checkers::OutputRecord& record : noted.records) {
          if (record.id.size() > id_bytes_max) std::string(record.value).swap(record.id);
          if (produce.acks != 0) unacknowledged[exchange.start].emplace(record.topic, record.id);
        }
      }
    }
  }
}

void WireLog::read_fetch(Exchange& exchange, const Message& request) {
  const auto& fetch = message_as<protocol::FetchRequest>(request);
  exchange.traits.has_fetch_session = fetch.session_id != 0;
  reads_uncommitted = reads_uncommitted || fetch.isolation_level == 0;
  for (const auto& topic : fetch.topics) {
    for (const auto& partition : topic.partitions) {
      const Reader reader{exchange.start,
                          partition_name(topic.topic, topic.topic_id, partition.partition)};
      const std::int64_t previous = std::exchange(positions[reader].next, partition.fetch_offset);
      // A lookup for metrics is not followed by a fetch from the offset that it has found.
      const auto looked_up = ends_looked_up_.extract(reader);
      without_offset_.erase(reader);
      if (looked_up && looked_up.mapped().offset == partition.fetch_offset)
        resets.push_back(looked_up.mapped());

      if (previous < 0) positions[reader].first = partition.fetch_offset;
      if (previous >= 0 && partition.fetch_offset >= previous) continue;

      // Compare with the last commit that this process knows of. It cannot know what other
      // processes have committed since its last OffsetFetch.
      const auto told = known_commits_.find(reader);
      const std::int64_t known =
          told != known_commits_.end() ? told->second : committed_offset(reader.second);
      if (partition.fetch_offset < known)
        rewinds.push_back({exchange.sent, reader.second, known, partition.fetch_offset});
    }
  }
}

void WireLog::read_request(Exchange& exchange, const Message& request) {
  using namespace protocol;
  switch (exchange.api) {
    case ApiKey::produce: read_produce(exchange, request); break;
    case ApiKey::fetch: read_fetch(exchange, request); break;
    case ApiKey::offset_commit:
      read_commit(exchange, message_as<OffsetCommitRequest>(request));
      break;
    case ApiKey::txn_offset_commit:
      read_commit(exchange, message_as<TxnOffsetCommitRequest>(request));
      break;
    case ApiKey::offset_fetch:
      exchange.traits.requires_stable = message_as<OffsetFetchRequest>(request).require_stable;
      break;
    case ApiKey::end_txn: exchange.commits = message_as<EndTxnRequest>(request).committed; break;
    case ApiKey::delete_records:
      exchange.offsets = deleted_spans(message_as<DeleteRecordsRequest>(request), *this);
      break;
    case ApiKey::join_group: {
      const auto& join = message_as<JoinGroupRequest>(request);
      raise_timeout(timeouts.session, join.session_timeout_ms);
      raise_timeout(timeouts.rebalance, join.rebalance_timeout_ms);
      lower_timeout(timeouts.shortest, join.session_timeout_ms);
      lower_timeout(timeouts.shortest, join.rebalance_timeout_ms);
      for (const auto& offered : join.protocols)
        joins_as_streams = joins_as_streams || offered.name == "stream";
      session_timeouts_[join.group_id] = join.session_timeout_ms * 1ms;
      if (join.protocol_type != "consumer" || join.protocols.empty()) break;
      if (const auto wanted = decode_subscription(join.protocols.front().metadata))
        subscribed_topics_.insert(wanted->topics.begin(), wanted->topics.end());
      break;
    }
    case ApiKey::heartbeat: {
      const auto& heartbeat = message_as<HeartbeatRequest>(request);
      if (sessions.size() >= sessions_max) sessions.clear();
      sessions[heartbeat.member_id] = {exchange.sent, session_timeouts_[heartbeat.group_id]};
      break;
    }
    case ApiKey::consumer_group_heartbeat: {
      const auto& heartbeat = message_as<ConsumerGroupHeartbeatRequest>(request);
      raise_timeout(timeouts.rebalance, heartbeat.rebalance_timeout_ms);
      lower_timeout(timeouts.shortest, heartbeat.rebalance_timeout_ms);
      if (const auto& wanted = heartbeat.subscribed_topic_names)
        subscribed_topics_.insert(wanted->begin(), wanted->end());
      break;
    }
    case ApiKey::share_group_heartbeat:
    case ApiKey::share_fetch:
    case ApiKey::share_acknowledge: read_share_request(exchange, request); break;
    case ApiKey::init_producer_id: {
      const auto& init = message_as<InitProducerIdRequest>(request);
      exchange.traits.is_transactional = init.transactional_id.has_value();
      if (init.transactional_id) raise_timeout(timeouts.transaction, init.transaction_timeout_ms);
      break;
    }
    case ApiKey::list_offsets:
      for (const auto& topic : message_as<ListOffsetsRequest>(request).topics) {
        for (const auto& partition : topic.partitions)
          exchange.asks_for_end = exchange.asks_for_end || partition.timestamp == -1;
      }
      break;
    case ApiKey::api_versions: {
      const auto& versions = message_as<ApiVersionsRequest>(request);
      const std::string& name = versions.client_software_name;
      const std::string& version = versions.client_software_version;
      const bool is_named = !name.empty() && name.size() + version.size() < library_bytes_max;
      if (is_named && libraries_.size() < libraries_max) libraries_.emplace(name, version);
      break;
    }
    default: break;
  }

  if (!exchange.share.closes_session) traits[exchange.role()] = exchange.traits;
  const bool is_in_transaction =
      exchange.api == ApiKey::add_partitions_to_txn || exchange.api == ApiKey::txn_offset_commit ||
      (exchange.api == ApiKey::produce && exchange.traits.is_transactional);
  if (is_in_transaction) transactions_begun.try_emplace(exchange.start, exchange.sent);
}

/// Records committed offsets, and a `Rewind` if an offset goes backwards. A commit is ignored if a
/// more recently sent commit is already recorded.
void WireLog::note_committed(const std::vector<OffsetSpan>& offsets, Time sent) {
  for (const OffsetSpan& span : offsets) {
    Commit& commit = committed[span.partition];
    if (sent < commit.sent) continue;
    if (span.end < commit.offset)
      rewinds.push_back({sent, span.partition, commit.offset, span.end, true});
    commit = {span.end, sent};
  }
}

void WireLog::read_fetched(Exchange& exchange, const Message& response) {
  for (const auto& topic : message_as<protocol::FetchResponse>(response).responses) {
    for (const auto& partition : topic.partitions) {
      const std::vector<protocol::BatchView> batches = batches_in(partition.records);
      if (batches.empty()) continue;
      const std::string name =
          partition_name(topic.topic, topic.topic_id, partition.partition_index);
      const std::int64_t first =
          std::max(batches.front().base_offset(), positions[{exchange.start, name}].next);
      add_fetched(exchange, {name, first, batches.back().next_offset()}, partition.records);
    }
  }
}

/// A response has whole batches, of which the program gets only the records within `span`.
void WireLog::add_fetched(Exchange& exchange, OffsetSpan span,
                          const codec::Records& records) const {
  for (const protocol::BatchView& batch : batches_in(records)) {
    const std::int64_t within =
        std::min(batch.next_offset(), span.end) - std::max(batch.base_offset(), span.first);
    if (within <= 0) continue;
    if (keeps_contents) add_contents(exchange, span, batch);
    if (!batch.is_control())
      span.records += static_cast<std::size_t>(std::min<std::int64_t>(batch.count(), within));
  }
  exchange.offsets.push_back(std::move(span));
}

// An OffsetFetch response also reveals commits whose own responses were lost.
void WireLog::read_stored_offsets(Exchange& exchange, const Message& response) {
  const auto read_topics = [&](const auto& topics) {
    for (const auto& topic : topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != ErrorCode::none) continue;
        const std::string name =
            partition_name(topic.name, topic.topic_id, partition.partition_index);
        exchange.offsets.push_back({name, 0, partition.committed_offset});
        if (partition.committed_offset > committed_offset(name))
          committed[name].offset = partition.committed_offset;
      }
    }
  };

  const auto& stored = message_as<protocol::OffsetFetchResponse>(response);
  read_topics(stored.topics);
  for (const auto& group : stored.groups) read_topics(group.topics);
}

void WireLog::read_response(Exchange& exchange, const Message& response) {
  using namespace protocol;
  exchange.was_carried_out = first_error(exchange.api, response) == ErrorCode::none;

  switch (exchange.api) {
    case ApiKey::metadata:
      for (const auto& topic : message_as<MetadataResponse>(response).topics) {
        if (!topic.name) continue;
        if (topic.error_code != ErrorCode::none) {
          missing_topics.insert(*topic.name);
        } else {
          missing_topics.erase(*topic.name);
          topics_[topic.topic_id] = *topic.name;
        }
      }
      return;
    case ApiKey::delete_records:
      exchange.offsets = deleted_spans(message_as<DeleteRecordsResponse>(response), *this);
      return;
    case ApiKey::fetch: return read_fetched(exchange, response);
    case ApiKey::share_fetch:
    case ApiKey::share_acknowledge: return read_share_response(exchange, response);
    case ApiKey::offset_fetch: return read_stored_offsets(exchange, response);
    case ApiKey::list_offsets:
      for (const auto& topic : message_as<ListOffsetsResponse>(response).topics) {
        for (const auto& partition : topic.partitions)
          exchange.offsets.push_back(
              {partition_name(topic.name, {}, partition.partition_index), 0, partition.offset});
      }
      return;
    case ApiKey::offset_commit:
      if (exchange.was_carried_out) note_committed(exchange.offsets, exchange.sent);
      return;
    case ApiKey::txn_offset_commit:
      if (exchange.was_carried_out)
        std::ranges::copy(exchange.offsets, std::back_inserter(in_transaction_[exchange.start]));
      return;
    case ApiKey::end_txn:
      if (!exchange.was_carried_out) return;
      if (exchange.commits) note_committed(in_transaction_[exchange.start], exchange.sent);
      in_transaction_.erase(exchange.start);
      transactions_begun.erase(exchange.start);
      return;
    default: return;
  }
}

void WireLog::read_batch_errors(Exchange& exchange, const Message& response) {
  for (const auto& topic : message_as<protocol::ProduceResponse>(response).responses) {
    for (const auto& partition : topic.partition_responses) {
      const std::string name = partition_name(topic.name, topic.topic_id, partition.index);
      for (ProducedBatch& batch : exchange.batches) {
        if (batch.partition != name) continue;
        batch.error = partition.error_code;
        for (const checkers::OutputRecord& record : batch.records) {
          if (batch.error == ErrorCode::none)
            unacknowledged[exchange.start].erase({record.topic, record.id});
        }
      }
    }
  }
}

void WireLog::read_delivery(Exchange& exchange, const Message& response, Time now) {
  exchange.responded = now;
  exchange.error = first_error(exchange.api, response);
  if (exchange.api == ApiKey::produce) read_batch_errors(exchange, response);
  for (ShareAck& ack : exchange.share.acks)
    ack.error = result_of(ack, exchange.api, response).value_or(ErrorCode::none);
  const bool has_records = exchange.is_fetch() && !exchange.offsets.empty();
  if (has_records && !first_delivery) first_delivery = now;
  if (has_records || exchange.api == ApiKey::produce) last_transfer = now;
  if (exchange.error != ErrorCode::none) return;

  const bool reports_commit =
      exchange.api == ApiKey::offset_commit || exchange.api == ApiKey::offset_fetch;
  for (const OffsetSpan& span : exchange.offsets) {
    if (reports_commit) known_commits_[{exchange.start, span.partition}] = span.end;
    if (exchange.api == ApiKey::fetch)
      positions[{exchange.start, span.partition}].received = span.end;

    const Reader reader{exchange.start, span.partition};
    if (exchange.api == ApiKey::offset_fetch && span.end < 0) without_offset_.insert(reader);
    const bool is_new = !known_commits_.contains(reader) && !positions.contains(reader);
    if (exchange.asks_for_end && (is_new || without_offset_.contains(reader)))
      ends_looked_up_[reader] = {exchange.start, span.partition, span.end, &exchange};
  }
}

const WireLog& wire_of(const WireTrace& trace) {
  const WireLog* found = nullptr;
  for (const std::shared_ptr<ServerLog>& log : trace.logs) {
    if (found == nullptr) found = dynamic_cast<const WireLog*>(log.get());
  }
  static const WireLog empty{Identity()};
  return found != nullptr ? *found : empty;
}

}  // namespace faultline::harness
