#include "app/servers/kafka/further_cluster.h"

#include <fmt/format.h>

#include <deque>

#include "app/dependencies/built_in.h"
#include "app/protocols/traffic_counter.h"
#include "app/servers/kafka/responses.h"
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

/// It prints "ready" when it serves clients.
class SingleBroker final : public BuiltInServer {
 public:
  Serve serve(const Run&, const Program& program, std::size_t index) override {
    BrokerConfig config;
    config.listeners = fmt::format("0.0.0.0:{}", program.ready.port);
    config.advertised_listeners = fmt::format("{}:{}", program.nodes()[index], program.ready.port);

    return [config](Env& env, Event& stop, const sim::process::OnLine& print) {
      BrokerWatch watch;
      watch.on_ready = [&](Broker&, const BrokerServer&) {
        print(sim::process::Output::standard, "ready");
      };
      return run_broker(env, config, stop, watch);
    };
  }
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
        whole.kind = &kafka_read;
        whole.blocks = true;
        break;
      case ApiKey::end_txn:
        if (const auto& end = message_as<EndTxnRequest>(*sent.request); end.committed) {
          whole.kind = &kafka_commit;
          whole.transaction = fmt::format("{} {}", end.producer_id, end.producer_epoch);
        }
        break;
      case ApiKey::join_group:
      case ApiKey::sync_group:
      case ApiKey::share_fetch: whole.blocks = true; break;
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
            write.transaction = fmt::format("{} {}", batch.producer_id(), batch.producer_epoch());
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
      case ApiKey::end_txn: return {response_with(first_error(sent.api, response), true)};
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
