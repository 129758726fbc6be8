#include "harness/systems/broker/explain/kafka_decoder.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

#include "base/check.h"
#include "broker/protocol/any_message.h"
#include "broker/protocol/frame.h"
#include "harness/systems/broker/explain/record_text.h"
#include "harness/systems/quorum/quorum_content.h"
#include "quorum/auth/authenticator.h"
#include "quorum/wire/frame.h"

namespace faultline::harness {
namespace {

using reports::Content;

bool is_any(std::string_view key, std::initializer_list<std::string_view> keys) {
  return std::ranges::find(keys, key) != keys.end();
}

// Returns all key=value pairs of a printed message in order, including nested pairs.
std::vector<std::pair<std::string_view, std::string_view>> printed_fields(std::string_view text) {
  std::vector<std::pair<std::string_view, std::string_view>> fields;
  for (std::size_t at = text.find('='); at != std::string_view::npos; at = text.find('=', at + 1)) {
    const std::size_t key = text.find_last_of(" {", at) + 1;
    const std::size_t value = at + (text.substr(at).starts_with("=\"") ? 2 : 1);
    fields.emplace_back(text.substr(key, at - key),
                        text.substr(value, text.find_first_of("\",}", value) - value));
  }
  return fields;
}

// Follows the fields of a message in their order, and knows which partition they are about.
class PartitionCursor {
 public:
  explicit PartitionCursor(const TopicNames& topics) : topics_(topics) {}

  /// Returns whether the field names a partition.
  bool take(std::string_view key, std::string_view value) {
    if (is_any(key, {"name", "topic", "topic_name"})) topic_ = value;
    if (key == "topic_id" && topics_.contains(value)) topic_ = topics_.find(value)->second;
    if (!is_any(key, {"index", "partition", "partition_index"})) return false;
    partition_ = fmt::format("{}-{}", topic_, value);
    return true;
  }
  const std::string& partition() const { return partition_; }

 private:
  const TopicNames& topics_;
  std::string topic_;
  std::string partition_;
};

// Lists the batches of a message, whose printed form has only their size.
struct BatchLister {
  void visit(std::string_view key, const codec::WireType& type, const void* value) {
    const auto* bytes = static_cast<const std::byte*>(value);
    switch (type.kind) {
      case codec::WireKind::records:
        lines += batches_text(*static_cast<const codec::Records*>(value), cursor.partition(),
                              is_response, names);
        break;
      case codec::WireKind::structure:
        for (const codec::Field& field : type.fields) {
          if (field.exists(version)) visit(field.name, *field.type, bytes + field.offset);
        }
        break;
      case codec::WireKind::array:
      case codec::WireKind::optional: {
        const auto [first, count] = type.elements(value);
        for (std::size_t i = 0; i < count; ++i)
          visit(key, *type.element, static_cast<const std::byte*>(first) + i * type.element->size);
        break;
      }
      case codec::WireKind::string:
        cursor.take(key, *static_cast<const std::string*>(value));
        break;
      default: {
        std::string printed;
        codec::print_value(printed, type, value, version);
        cursor.take(key, printed);
      }
    }
  }

  const checkers::Names& names;
  protocol::Version version;
  bool is_response;
  PartitionCursor cursor;
  std::string lines{};
};

/// Summarises a printed message by extracting its partitions, offsets and first error from `text`.
Content kafka_content(std::string_view api, std::string_view text, const TopicNames& topics) {
  Content content{
      .kind = std::string(api),
      .routine = is_any(api, {"Fetch", "BrokerHeartbeat", "Heartbeat", "ApiVersions", "Metadata"})};

  PartitionCursor cursor(topics);
  std::vector<std::string> gists;
  for (const auto& [key, value] : printed_fields(text)) {
    if (cursor.take(key, value)) content.subjects.push_back(cursor.partition());
    if (key == "base_offset") gists.push_back(fmt::format("ok at {}", value));
    if (key == "fetch_offset") gists.push_back(fmt::format("from {}", value));
    if (key == "high_watermark") gists.push_back(fmt::format("HW {}", value));
    if (key == "records" && !is_any(value, {"null", "<0 bytes>"})) content.routine = false;
    if (key == "error_code" && value != "NONE" && !std::exchange(content.error, true))
      content.gist = value;
  }
  if (!content.error && gists.size() == 1) content.gist = gists.front();
  return content;
}

Content body_content(const protocol::RequestHeader& header, codec::Reader& reader, bool is_response,
                     const TopicNames& topics, const checkers::Names* names) {
  const protocol::AnyMessage& kind =
      is_response ? protocol::response_of(header.api_key) : protocol::request_of(header.api_key);
  const Result<protocol::AnyMessage::Object> message = kind.decode(reader, header.api_version);
  const std::string fields =
      message ? kind.print(*message, header.api_version) : to_string(message.error());
  Content content = kafka_content(to_string(header.api_key), fields, topics);

  std::string batches;
  if (message && names != nullptr && !content.routine) {
    BatchLister lister{*names, header.api_version, is_response, PartitionCursor(topics)};
    lister.visit("", kind.type, message->get());
    batches = std::move(lister.lines);
  }
  content.text =
      fmt::format("{}, version {}, correlation id {}\n{}{}", is_response ? "response" : "request",
                  header.api_version, header.correlation_id, batches, fields);
  return content;
}

class KafkaDecoder {
 public:
  KafkaDecoder(const TopicNames& topics, const checkers::Names* names)
      : topics_(topics), names_(names) {}

  std::optional<reports::Decoded> operator()(const sim::Flow& flow, Bytes pending) {
    constexpr std::size_t length_bytes = 4;
    if (pending.size() < length_bytes) return std::nullopt;
    const std::size_t length = load_be<std::uint32_t>(pending.data());
    if (pending.size() - length_bytes < length) return std::nullopt;
    Result<Content> content =
        decode(Slice::copy_of(pending.subspan(length_bytes, length)), flow.to_server);
    if (!content)
      content = Content{.kind = "Unreadable", .text = to_string(content.error()), .error = true};
    return reports::Decoded{length_bytes + length, std::move(*content)};
  }

 private:
  Result<Content> decode(const Slice& frame, bool to_server) {
    if (to_server && handshake_left_ == 0 && quorum::is_hello(frame.bytes())) handshake_left_ = 3;
    if (handshake_left_ > 0) {
      --handshake_left_;
      return Content{.kind = "Handshake",
                     .text = "both ends prove that they have the cluster's key",
                     .routine = true};
    }
    if (requests_.empty() && quorum::is_message_frame(frame)) return quorum_content(frame);
    return to_server ? request(frame) : response(frame);
  }

  Result<Content> request(const Slice& frame) {
    codec::Reader reader(frame);
    protocol::RequestHeader header = TRY(protocol::decode_request_header(reader));
    // A client that is newer than the broker first sends an unsupported version of ApiVersions, and
    // gets a version 0 response.
    const bool is_known = protocol::api_info(header.api_key).has(header.api_version);
    if (!is_known) header.api_version = 0;
    requests_[header.correlation_id] = header;
    if (!is_known)
      return Content{.kind = "ApiVersions",
                     .text = "request, in a version that the broker does not know",
                     .routine = true};
    return deferred(header, [frame, header, &topics = topics_, names = names_] {
      codec::Reader body(frame);
      ENSURE(protocol::decode_request_header(body).has_value());
      return body_content(header, body, false, topics, names);
    });
  }

  Result<Content> response(const Slice& frame) {
    if (frame.size() < sizeof(std::int32_t)) return Error(Errc::truncated);
    const auto asked = requests_.extract(load_be<std::int32_t>(frame.data()));
    if (asked.empty()) return Error(Errc::malformed, "a response without a request");

    const protocol::RequestHeader& header = asked.mapped();
    codec::Reader reader(frame);
    TRY(protocol::decode_response_header(reader, header.api_key, header.api_version));
    return deferred(header, [frame, header, &topics = topics_, names = names_] {
      codec::Reader body(frame);
      ENSURE(
          protocol::decode_response_header(body, header.api_key, header.api_version).has_value());
      Content content = body_content(header, body, true, topics, names);
      if (content.gist.empty()) content.gist = "ok";
      return content;
    });
  }

  // The body is printed only if the message is shown.
  Content deferred(const protocol::RequestHeader& header, std::function<Content()> whole) const {
    Content content = kafka_content(to_string(header.api_key), {}, topics_);
    content.deferred = std::move(whole);
    return content;
  }

  const TopicNames& topics_;
  const checkers::Names* names_;
  int handshake_left_ = 0;  // The number of handshake frames still to come.
  // The requests that have no response yet, keyed by correlation id.
  std::map<std::int32_t, protocol::RequestHeader> requests_;
};

}  // namespace

reports::Decoder kafka_decoder(const TopicNames& topics, const checkers::Names* names) {
  return KafkaDecoder(topics, names);
}

}  // namespace faultline::harness
