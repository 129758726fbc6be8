#include "app/servers/kafka/further_cluster.h"

#include <fmt/format.h>

#include <deque>

#include "app/dependencies/built_in.h"
#include "app/protocols/traffic_counter.h"
#include "app/servers/kafka/responses.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/record.h"
#include "broker/protocol/frame.h"
#include "broker/protocol/messages.h"
#include "broker/server/run_broker.h"

namespace faultline::harness {
namespace {

constexpr RequestKind kafka_commit{Purpose::write, "before Kafka commit", "after Kafka commit",
                                   RequestKind::Family::other, true};
constexpr RequestKind kafka_write{Purpose::write, "before Kafka write", "after Kafka write"};
constexpr RequestKind kafka_read{Purpose::lookup, "before Kafka read", "after Kafka read"};

/// Returns the committed records of a topic, or none if it is not there yet.
client::ClientResult<std::vector<WrittenRecord>> read_whole_topic(Env& env, const Endpoint& broker,
                                                                  const std::string& topic) {
  const Time deadline = env.clock.now() + 5s;
  client::ConsumerConfig config;
  config.cluster.bootstrap = {broker};
  config.cluster.auto_create_topics_allowed = false;
  config.offset_reset = client::OffsetReset::earliest;
  config.isolation = client::Isolation::read_committed;

  std::vector<WrittenRecord> records;
  client::Cluster cluster(env, config.cluster, "topics");
  if (TRY(cluster.describe(std::nullopt, deadline)).topic(topic) == nullptr) return records;

  client::Consumer consumer(env, config, "output");
  const std::vector<TopicPartition> partitions = TRY(consumer.partitions_of(topic, deadline));
  const std::map<TopicPartition, std::int64_t> ends =
      TRY(consumer.end_offsets(partitions, deadline));
  consumer.assign(partitions);
  TRY(consumer.resolve_positions(deadline));
  const auto is_read = [&](const auto& end) { return consumer.position(end.first) >= end.second; };
  while (!std::ranges::all_of(ends, is_read)) {
    if (env.clock.now() > deadline) return client::ClientError(Error(Errc::timed_out));
    const client::Polled polled = TRY(consumer.poll(10ms));
    for (const client::ConsumerRecord& record : polled.records)
      records.push_back({.output = "",
                         .key = std::string(client::text_of(record.key)),
                         .value = std::string(client::text_of(record.value)),
                         .has_headers = !record.headers.empty()});
  }
  return records;
}

/// It prints "ready" when it serves clients.
class SingleBroker final : public BuiltInServer {
 public:
  Serve serve(const Run&, const Program& program, std::size_t index) override {
    BrokerConfig config;
    config.listeners = fmt::format("0.0.0.0:{}", program.ready.port);
    address_ = {program.nodes()[index], static_cast<std::uint16_t>(program.ready.port)};
    config.advertised_listeners = to_string(address_);
    // An output is read anew each time, so a copy with an old timestamp must not expire.
    set_broker_config(config, "log.retention.ms", "-1").value();

    return [config](Env& env, Event& stop, const sim::process::OnLine& print) {
      BrokerWatch watch;
      watch.on_ready = [&](Broker&, const BrokerServer&) {
        print(sim::process::Output::standard, "ready");
      };
      return run_broker(env, config, stop, watch);
    };
  }

  Result<std::vector<WrittenRecord>> read(Env& env, const std::string& topic, bool) const override {
    auto records = read_whole_topic(env, address_, topic);
    if (records) return *std::move(records);
    return Error(Errc::invalid_argument,
                 fmt::format("the topic '{}' of {} cannot be read: {}", topic, address_.host,
                             to_string(records.error())));
  }

 private:
  Endpoint address_;
};

/// Returns the next frame without its length, if it is complete.
std::optional<Slice> take_kafka_frame(MessageBuffer& buffer) {
  constexpr std::size_t length_bytes = 4;
  if (buffer.unread().size() < length_bytes) return std::nullopt;
  const std::size_t length = ParameterReader(buffer.unread()).big_endian(length_bytes);
  if (length > wire_message_bytes_max) buffer.give_up();
  if (buffer.unread().size() < length_bytes + length) return std::nullopt;
  return Slice::copy_of(as_bytes(buffer.take(length_bytes + length).substr(length_bytes)));
}

WireResponse response_with(protocol::ErrorCode error, bool changes_data) {
  const bool is_error = error != protocol::ErrorCode::none;
  return {.text = is_error ? std::string(to_string(error)) : "OK",
          .is_error = is_error,
          .has_changed_data = changes_data && !is_error};
}

/// Each topic of a Produce is a request of its own, because each can fail by itself.
class KafkaProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    requests_.add(bytes);
    std::vector<WireRequest> all;
    while (const std::optional<Slice> frame = take_kafka_frame(requests_)) {
      codec::Reader reader(*frame);
      const Result<protocol::RequestHeader> header = protocol::decode_request_header(reader);
      if (!header) continue;  // The broker closes the connection.

      Sent sent{header->api_key, header->api_version};
      if (protocol::api_info(sent.api).has(sent.version)) {
        Result<WireLog::Message> body = protocol::request_of(sent.api).decode(reader, sent.version);
        if (body) sent.request = *std::move(body);
      }
      std::vector<WireRequest> parts = parts_of(sent);
      if (!parts.empty() && !parts.front().is_one_way) sent_.push_back(std::move(sent));
      std::ranges::move(parts, std::back_inserter(all));
    }
    return all;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    responses_.add(bytes);
    std::vector<WireResponse> all;
    while (const std::optional<Slice> frame = take_kafka_frame(responses_)) {
      if (sent_.empty()) continue;
      const Sent sent = std::move(sent_.front());
      sent_.pop_front();

      codec::Reader reader(*frame);
      Result<WireLog::Message> body = Error(Errc::unsupported);
      if (sent.request && protocol::decode_response_header(reader, sent.api, sent.version))
        body = protocol::response_of(sent.api).decode(reader, sent.version);
      std::ranges::move(body ? responses_to(sent, *body) : std::vector<WireResponse>(1),
                        std::back_inserter(all));
    }
    return all;
  }

 private:
  struct Sent {
    protocol::ApiKey api;
    protocol::Version version;
    std::optional<WireLog::Message> request{};  // Nothing if it cannot be decoded.
  };

  static std::string key_of(const Uuid& id) { return "topic " + to_string(id); }

  std::string topic_name(const std::string& name, const Uuid& id) const {
    const auto known = learned->find(key_of(id));
    return name.empty() && known != learned->end() ? known->second : name;
  }

  /// Before KIP-890 the transactions of a producer share its epoch, so their ends are counted.
  std::string& ends_of(std::int64_t producer) const {
    return learned->try_emplace(fmt::format("ends of {}", producer), "0").first->second;
  }

  std::string transaction_of(std::int64_t producer, std::int16_t epoch) const {
    return fmt::format("{} {} {}", producer, epoch, ends_of(producer));
  }

  std::vector<WireRequest> parts_of(const Sent& sent) const {
    using namespace protocol;
    WireRequest whole{.text = std::string(to_string(sent.api))};
    if (!sent.request) return {whole};

    switch (sent.api) {
      case ApiKey::produce: return writes_of(message_as<ProduceRequest>(*sent.request));
      case ApiKey::fetch:
        for (const auto& topic : message_as<FetchRequest>(*sent.request).topics) {
          if (traffic != nullptr)
            traffic->add_subscription(topic_name(topic.topic, topic.topic_id));
        }
        [[fallthrough]];
      case ApiKey::share_fetch:
        whole.kind = &kafka_read;
        whole.blocks = true;
        break;
      case ApiKey::end_txn:
        if (const auto& end = message_as<EndTxnRequest>(*sent.request); end.committed) {
          whole.kind = &kafka_commit;
          whole.transaction = transaction_of(end.producer_id, end.producer_epoch);
        }
        break;
      case ApiKey::join_group:
      case ApiKey::sync_group: whole.blocks = true; break;
      default: break;
    }
    return {whole};
  }

  std::vector<WireRequest> writes_of(const protocol::ProduceRequest& produce) const {
    std::vector<WireRequest> writes;
    for (const auto& topic : produce.topic_data) {
      WireRequest& write = writes.emplace_back(
          WireRequest{.kind = &kafka_write,
                      .text = "Produce " + topic_name(topic.name, topic.topic_id),
                      .is_one_way = produce.acks == 0});
      for (const auto& partition : topic.partition_data) {
        for (const protocol::BatchView& batch : batches_in(partition.records)) {
          if (produce.transactional_id)
            write.transaction = transaction_of(batch.producer_id(), batch.producer_epoch());
          const Result<std::vector<protocol::Record>> records = protocol::read_records(batch);
          if (!records) continue;
          for (const protocol::Record& record : *records) {
            write.items.push_back(
                {fmt::format("{} {}", client::text_of(record.key), client::text_of(record.value))});
            write.data += write.items.back().text + " ";
          }
        }
      }
    }
    if (writes.empty()) writes.push_back({.text = "Produce", .is_one_way = produce.acks == 0});
    return writes;
  }

  std::vector<WireResponse> responses_to(const Sent& sent, const WireLog::Message& response) {
    using namespace protocol;
    switch (sent.api) {
      case ApiKey::produce:
        return outcomes_of(message_as<ProduceRequest>(*sent.request),
                           message_as<ProduceResponse>(response));
      case ApiKey::metadata:
        return {note_topics(message_as<MetadataRequest>(*sent.request),
                            message_as<MetadataResponse>(response))};
      case ApiKey::fetch: count_records(message_as<FetchResponse>(response)); break;
      case ApiKey::end_txn: {
        const ErrorCode error = first_error(sent.api, response);
        std::string& ends = ends_of(message_as<EndTxnRequest>(*sent.request).producer_id);
        if (error == ErrorCode::none) ends = std::to_string(std::stoull(ends) + 1);
        return {response_with(error, true)};
      }
      default: break;
    }
    return {response_with(ErrorCode::none, false)};
  }

  static std::vector<WireResponse> outcomes_of(const protocol::ProduceRequest& request,
                                               const protocol::ProduceResponse& response) {
    std::vector<WireResponse> outcomes;
    for (const auto& asked : request.topic_data) {
      protocol::ErrorCode error = protocol::ErrorCode::none;
      for (const auto& topic : response.responses) {
        if (topic.name != asked.name || topic.topic_id != asked.topic_id) continue;
        for (const auto& partition : topic.partition_responses) {
          if (partition.error_code != protocol::ErrorCode::none) error = partition.error_code;
        }
      }
      outcomes.push_back(response_with(error, true));
      outcomes.back().is_in_transaction = request.transactional_id.has_value();
    }
    if (outcomes.empty()) outcomes.emplace_back();
    return outcomes;
  }

  /// A topic that the request creates is not missing, although the first response says so.
  WireResponse note_topics(const protocol::MetadataRequest& request,
                           const protocol::MetadataResponse& response) {
    WireResponse outcome;
    for (const auto& topic : response.topics) {
      if (!topic.name) continue;
      if (topic.error_code == protocol::ErrorCode::none) {
        (*learned)[key_of(topic.topic_id)] = *topic.name;
      } else if (!request.allow_auto_topic_creation) {
        outcome = response_with(topic.error_code, false);
        outcome.text += " for " + *topic.name;
        if (traffic != nullptr) traffic->add_missing(*topic.name);
      }
    }
    return outcome;
  }

  void count_records(const protocol::FetchResponse& response) {
    if (traffic == nullptr) return;
    for (const auto& topic : response.responses) {
      const std::string name = topic_name(topic.topic, topic.topic_id);
      for (const auto& partition : topic.partitions) {
        for (const protocol::BatchView& batch : batches_in(partition.records)) {
          if (!batch.is_control())
            traffic->add_received(name, name, static_cast<std::size_t>(batch.count()));
        }
      }
    }
  }

  MessageBuffer requests_;
  MessageBuffer responses_;
  std::deque<Sent> sent_;  // These await their responses.
};

}  // namespace

ServerKind with_further_clusters(ServerKind kind) {
  kind.protocol = "kafka";
  kind.make_wire = make_reader<KafkaProtocol>;
  kind.requests = {&kafka_commit, &kafka_write, &kafka_read};
  kind.buffers_writes = true;
  kind.make_built_in = [](const Program&, const BuiltInServer*) -> std::shared_ptr<BuiltInServer> {
    return std::make_shared<SingleBroker>();
  };
  kind.needs = {{R"(UNKNOWN_TOPIC_OR_PARTITION for ([\w.-]+))",
                 "Create the topic with --setup 'SERVER:create NAME'.", R"(create \1)"}};
  kind.query_for = [](const auto&, const auto&, const std::string& topic, const auto&) {
    return topic;
  };
  return kind;
}

}  // namespace faultline::harness
