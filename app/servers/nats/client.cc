// The streams of NATS JetStream, through nats.c. The requests are those of JetStream's JSON API.
#include <fmt/format.h>
#include <nats/nats.h>
#include <nettle/base64.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "app/servers/nats/nats.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

using nlohmann::json;
using NatsMessage = std::unique_ptr<natsMsg, decltype(&natsMsg_Destroy)>;

/// A json converts to anything, so it cannot be the value of a Result by itself.
struct NatsReply {
  json body;
};

constexpr std::int64_t request_timeout_ms = 60'000;
constexpr int no_message_found = 10037;

NatsMessage nats_message(const std::string& subject, const std::string& body,
                         const std::map<std::string, std::string>& headers = {}) {
  natsMsg* message = nullptr;
  natsMsg_Create(&message, subject.c_str(), nullptr, body.data(), static_cast<int>(body.size()));
  for (const auto& [name, value] : headers) natsMsgHeader_Set(message, name.c_str(), value.c_str());
  return {message, natsMsg_Destroy};
}

NatsMessage recorded_message(const std::vector<std::string>& parts) {
  std::map<std::string, std::string> headers;
  for (const std::string_view line : list_items(parts.at(1), "\n")) {
    if (const std::size_t colon = line.find(':'); colon != std::string_view::npos)
      headers.emplace(line.substr(0, colon), without_blanks(line.substr(colon + 1)));
  }
  return nats_message(parts.at(0), parts.at(2), headers);
}

/// Adds each NAME=VALUE to `config`. Returns: the other words.
std::vector<std::string> read_settings(std::span<const std::string> words, json& config) {
  std::vector<std::string> others;
  for (const std::string& word : words) {
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos) {
      others.push_back(word);
      continue;
    }
    const json value = json::parse(word.substr(equals + 1), nullptr, false);
    config[word.substr(0, equals)] = value.is_discarded() ? json(word.substr(equals + 1)) : value;
  }
  return others;
}

/// JetStream's API returns the payload of a stored message in base64.
Result<std::string> payload_of(const json& message) {
  const std::string text = message.value("data", "");
  std::vector<std::uint8_t> bytes(BASE64_DECODE_LENGTH(text.size()));
  std::size_t size = bytes.size();
  base64_decode_ctx decoder{};
  base64_decode_init(&decoder);
  if (base64_decode_update(&decoder, &size, bytes.data(), text.size(), text.data()) == 0)
    return Error(Errc::io_error, "NATS returned a message that is not in base64");
  return std::string(reinterpret_cast<const char*>(bytes.data()), size);
}

class NatsConnection final : public QueueConnection {
 public:
  Result<> open(const Url& url) {
    natsOptions* options = nullptr;
    natsOptions_Create(&options);
    natsOptions_SetURL(options, ("nats://" + to_string(url.address)).c_str());
    natsOptions_SetAllowReconnect(options, false);
    natsOptions_SetSendAsap(options, true);
    if (!url.user.empty())
      natsOptions_SetUserInfo(options, url.user.c_str(), url.password.reveal().c_str());

    natsConnection* connection = nullptr;
    const natsStatus status = natsConnection_Connect(&connection, options);
    natsOptions_Destroy(options);
    connection_.reset(connection);
    return status == NATS_OK ? Result<>() : queue_error(natsStatus_GetText(status));
  }

  Result<> publish(const QueueRequest& request, QueueReply& reply) override {
    for (std::size_t index = 0; index < request.messages.size(); ++index) {
      const QueueMessage& one = request.messages[index];
      std::vector<NatsMessage> messages;
      if (one.recorded.empty())
        messages.push_back(nats_message(request.name, one.body, one.headers));
      for (const std::vector<std::string>& parts : one.recorded)
        messages.push_back(recorded_message(parts));

      for (const NatsMessage& message : messages) {
        reply.outcomes[index] = QueueReply::Outcome::unknown;
        const json stored = TRY(ask(message.get())).body;
        if (!stored.contains("seq") || stored.contains("error")) {
          reply.outcomes[index] = QueueReply::Outcome::refused;
          reply.error = stored.is_null()
                            ? fmt::format(
                                  "no stream has the subject {0}. If the program creates "
                                  "none, pass --setup 'nats:stream NAME {0}'",
                                  natsMsg_GetSubject(message.get()))
                            : stored.dump();
          return {};
        }
        reply.tags[index] =
            fmt::format("{} {}", stored.value("stream", ""), stored.value("seq", 0));
      }
      reply.outcomes[index] = QueueReply::Outcome::stored;
    }
    return {};
  }

  Result<> create(const std::string& name) override {
    if (!TRY(stream_with(name)).empty()) return {};
    std::string stream = "FAULTLINE_" + name;
    std::ranges::replace_if(
        stream, [](unsigned char letter) { return std::isalnum(letter) == 0; }, '_');
    return run(std::vector<std::string>{"stream", stream, name});
  }

  Result<std::int64_t> count(const QueueRequest& request) override {
    const std::string stream = TRY(stream_with(request.name));
    if (stream.empty()) return std::int64_t{0};
    const json consumers = TRY(call("CONSUMER.LIST." + stream, json::object())).body["consumers"];
    if (consumers.empty()) return std::int64_t{-1};

    std::int64_t left = 0;
    for (const json& consumer : consumers)
      left += consumer.value("num_pending", 0) + consumer.value("num_ack_pending", 0);
    return left;
  }

  Result<std::vector<std::string>> read(const QueueRequest& request) override {
    const std::string stream = TRY(stream_with(request.name));
    auto& [next, bodies] = read_so_far_[request.name];
    while (!stream.empty()) {
      const json found =
          TRY(call("STREAM.MSG.GET." + stream, {{"seq", next + 1}, {"next_by_subj", request.name}}))
              .body;
      if (!found.contains("message")) break;
      next = found["message"].value("seq", next + 1);
      bodies.push_back(TRY(payload_of(found["message"])));
    }
    return bodies;
  }

  Result<> run(std::span<const std::string> words) override {
    if (words.front() == "stream" && words.size() > 2) {
      json config{{"name", words[1]}, {"storage", "file"}};
      const std::vector<std::string> subjects = read_settings(words.subspan(2), config);
      config["subjects"] = subjects;
      TRY(call("STREAM.CREATE." + words[1], config));
      return {};
    }
    if (words.front() == "consumer" && words.size() > 2) {
      json config{{"durable_name", words[2]}, {"ack_policy", "explicit"}};
      read_settings(words.subspan(3), config);
      TRY(call(fmt::format("CONSUMER.DURABLE.CREATE.{}.{}", words[1], words[2]),
               {{"stream_name", words[1]}, {"config", config}}));
      return {};
    }
    return queue_error(
        "expected 'stream NAME SUBJECT... [SETTING=VALUE...]' or 'consumer STREAM NAME "
        "[SETTING=VALUE...]'");
  }

 private:
  /// Returns null if nothing listens on the subject.
  Result<NatsReply> ask(natsMsg* request) {
    natsMsg* raw = nullptr;
    const natsStatus status =
        natsConnection_RequestMsg(&raw, connection_.get(), request, request_timeout_ms);
    const NatsMessage reply(raw, natsMsg_Destroy);
    if (status == NATS_NO_RESPONDERS) return NatsReply();
    if (status != NATS_OK) return queue_error(natsStatus_GetText(status));

    const json parsed =
        json::parse(std::string_view(natsMsg_GetData(raw),
                                     static_cast<std::size_t>(natsMsg_GetDataLength(raw))),
                    nullptr, false);
    if (!parsed.is_object()) return queue_error("something other than JetStream has responded");
    return NatsReply{parsed};
  }

  Result<NatsReply> call(const std::string& operation, const json& arguments) {
    json result = TRY(ask(nats_message("$JS.API." + operation, arguments.dump()).get())).body;
    if (result.is_null()) return queue_error("JetStream is not enabled");
    if (result.contains("error") && result["error"].value("err_code", 0) != no_message_found)
      return queue_error(result["error"].value("description", "JetStream has refused it"));
    return NatsReply{result};
  }

  /// Returns an empty string if no stream has the subject.
  Result<std::string> stream_with(const std::string& subject) {
    const json streams = TRY(call("STREAM.NAMES", {{"subject", subject}})).body["streams"];
    return streams.empty() ? std::string() : streams.front().get<std::string>();
  }

  std::unique_ptr<natsConnection, decltype(&natsConnection_Destroy)> connection_{
      nullptr, natsConnection_Destroy};
  /// The last sequence number and the bodies, for each subject.
  std::map<std::string, std::pair<std::uint64_t, std::vector<std::string>>> read_so_far_;
};

}  // namespace

Result<std::unique_ptr<QueueConnection>> connect_to_nats(const Url& url) {
  auto connection = std::make_unique<NatsConnection>();
  TRY(connection->open(url));
  return std::unique_ptr<QueueConnection>(std::move(connection));
}

}  // namespace faultline::harness
