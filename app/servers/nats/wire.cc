// Parses the client protocol of NATS, and JetStream on top of it ("Client Protocol" and "NATS API
// Reference" in the documentation of NATS).
//
// Everything is a message. A request names the subject of its response, which is its key. A
// delivery of JetStream names the subject of its ack:
//
//   $JS.ACK.[DOMAIN.ACCOUNT.]STREAM.CONSUMER.DELIVERIES.SEQUENCE.CONSUMER_SEQUENCE.TIME.PENDING
#include <fmt/format.h>

#include <map>
#include <utility>

#include <re2/re2.h>
#include "app/protocols/traffic_counter.h"
#include "app/queues/queue_log.h"
#include "app/records/json.h"
#include "app/servers/nats/nats.h"
#include "app/trace/request_rows.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::string_view ack_prefix = "$JS.ACK.";
constexpr std::string_view api_prefix = "$JS.API.";

std::optional<NatsOperation> next_operation(MessageBuffer& buffer) {
  std::optional<NatsOperation> operation = nats_operation_in(buffer.unread());
  if (operation) buffer.take(operation->bytes);
  return operation;
}

/// Returns an event with the tag and the consumer that the subject of an ack names.
QueueEvent event_for_ack_subject(std::string_view subject, QueueEvent::Kind kind) {
  constexpr std::size_t tokens_of_version_1 = 9;
  const std::vector<std::string_view> tokens = list_items(subject, ".");
  if (tokens.size() < tokens_of_version_1) return {kind};
  const std::size_t stream = tokens.size() > tokens_of_version_1 + 1 ? 4 : 2;
  return {.kind = kind,
          .tag = fmt::format("{} {}", tokens[stream], tokens[stream + 3]),
          .via = fmt::format("{} {}", tokens[stream], tokens[stream + 1])};
}

std::int64_t number_in(const JsonValue& json, const char* member) {
  return json.contains(member) && json[member].is_number_integer()
             ? json[member].get<std::int64_t>()
             : 0;
}

std::string text_member(const JsonValue& json, const char* member) {
  return json.contains(member) ? plain_text_of(json[member]) : "";
}

/// Reads the description of a stream or of a consumer.
std::vector<QueueEvent> events_in_info(const JsonValue& info) {
  using Kind = QueueEvent::Kind;
  if (!info.contains("config")) return {};
  const JsonValue& config = info["config"];
  const bool has_subjects = config.contains("subjects") && !config["subjects"].empty();
  const std::string first_subject = has_subjects ? plain_text_of(config["subjects"].front()) : "";
  if (!info.contains("stream_name"))
    return {{.kind = Kind::declared,
             .name = text_member(config, "name"),
             .verb = "stored in memory",
             .is_transient = text_member(config, "storage") == "memory",
             .subject = first_subject}};

  std::vector<QueueEvent> events{
      {.kind = Kind::configured,
       .name = text_member(info, "stream_name") + " " + text_member(info, "name"),
       .verb = "AckNone",
       .is_transient = !config.contains("durable_name"),
       .is_cumulative = text_member(config, "ack_policy") == "all",
       .needs_no_ack = text_member(config, "ack_policy") == "none",
       .begins_at_end = text_member(config, "deliver_policy") != "all",
       .timeout = Duration(number_in(config, "ack_wait")),
       .heartbeat = Duration(number_in(config, "idle_heartbeat")),
       .limit = number_in(config, "max_deliver"),
       .subject = text_member(config, "filter_subject")}};
  // The server pushes the messages of such a consumer without a further request.
  if (config.contains("deliver_subject"))
    events.push_back({Kind::subscribed, text_member(info, "stream_name"), "a push consumer"});
  return events;
}

/// Returns an event if the response says that a stream or a consumer does not exist. A stream whose
/// subjects the request does not show gets those that begin with its name.
std::optional<QueueEvent> missed_in(const NatsOperation& request, const JsonValue& response) {
  constexpr std::int64_t consumer_not_found = 10014;
  constexpr std::int64_t stream_not_found = 10059;
  constexpr std::int64_t filter_not_in_stream = 10093;
  const auto missed = [](const std::string& name, const std::string& statement) {
    return QueueEvent{QueueEvent::Kind::missed, name, statement};
  };
  const JsonValue asked = parse_json(request.body);
  if (response.contains("streams") && response["streams"].empty() && asked.contains("subject")) {
    std::string name = in_capitals(text_member(asked, "subject"));
    RE2::GlobalReplace(&name, R"(\W)", "_");
    return missed("", fmt::format("stream {} {}", name, text_member(asked, "subject")));
  }

  static const RE2 names(R"(\.(?:INFO|CREATE)\.([^.]+)\.?([^.]*))");
  std::string stream;
  std::string consumer;
  if (!response.contains("error") || !RE2::PartialMatch(request.subject, names, &stream, &consumer))
    return std::nullopt;
  const std::int64_t code = number_in(response["error"], "err_code");
  if (code == consumer_not_found)
    return missed(stream + " " + consumer, fmt::format("consumer {} {}", stream, consumer));
  if (code != stream_not_found && code != filter_not_in_stream) return std::nullopt;
  const std::string filter =
      asked.contains("config") ? text_member(asked["config"], "filter_subject") : "";
  return missed(stream, fmt::format("stream {} {}", stream,
                                    filter.empty() ? in_lower_case(stream) + ".>" : filter));
}

/// Returns what a request to the API deletes if it succeeds.
std::optional<QueueEvent> deletion_in(const NatsOperation& request) {
  using enum Deletion::Scope;
  static const RE2 subject(R"(\$JS\.API\.(STREAM\.(?:MSG\.DELETE|PURGE|DELETE))\.([^.]+))");
  QueueEvent event{QueueEvent::Kind::deleted};
  if (!RE2::FullMatch(request.subject, subject, &event.verb, &event.name)) return std::nullopt;

  const JsonValue options = parse_json(request.body);
  event.subject = text_member(options, "filter");
  if (const std::int64_t kept = number_in(options, "keep"); kept > 0)
    event.deletion = {outside, -kept, -1};
  if (const std::int64_t sequence = number_in(options, "seq"); sequence > 0) {
    event.tag = fmt::format("{} {}", event.name, sequence);
    event.deletion = {event.verb == "STREAM.PURGE" ? earlier : named};
  }
  return event;
}

class NatsProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    if (std::exchange(is_new_, false) && begins_tls(bytes)) foreign_ = "TLS";
    std::vector<WireRequest> requests;
    from_client_.add(bytes);
    while (const std::optional<NatsOperation> operation = next_operation(from_client_)) {
      if (operation->name == "PUB") requests.push_back(request_in(*operation));
      if (operation->name != "PUB" && operation->name != "SUB")
        requests.push_back({.text = operation->name, .is_one_way = true});
      if (operation->name != "SUB") continue;
      requests.push_back({.text = "SUB " + operation->subject,
                          .is_one_way = true,
                          .events = {{.kind = Kind::subscribed,
                                      .name = operation->subject,
                                      .verb = "SUB",
                                      .style = QueueStyle::broadcast,
                                      .is_for_replies = operation->subject.starts_with("_INBOX"),
                                      .needs_no_ack = true}}});
    }
    for (const WireRequest& request : requests) count_events(request.events);
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    from_server_.add(bytes);
    while (const std::optional<NatsOperation> operation = next_operation(from_server_)) {
      if (operation->name == "MSG") responses.push_back(response_in(*operation));
      if (operation->name == "-ERR")
        responses.push_back({.text = operation->body, .is_error = true, .is_pushed = true});
    }
    for (const WireResponse& response : responses) count_events(response.events);
    return responses;
  }

  std::string foreign_protocol() const override { return foreign_; }

 private:
  using Kind = QueueEvent::Kind;

  // A consumer of JetStream waits on its stream, and any other one on a pattern of subjects.
  void count_events(std::span<const QueueEvent> events) {
    if (traffic == nullptr) return;
    for (const QueueEvent& event : events) {
      if (event.kind == Kind::subscribed && !event.is_for_replies) {
        traffic->add_subscription(event.name);
        if (event.style == QueueStyle::broadcast) patterns_.insert(event.name);
      }
      if (event.kind == Kind::delivered)
        traffic->add_received(event.name, event.via.substr(0, event.via.find(' ')));
      if (event.kind != Kind::taken) continue;

      traffic->add_received(event.name, event.name);
      for (const std::string& pattern : patterns_) {
        if (matches_subject(pattern, event.name))
          traffic->add_subscription(pattern, Reception::served);
      }
    }
  }

  WireRequest request_in(const NatsOperation& message) {
    WireRequest request{.text = "PUB " + message.subject,
                        .key = message.reply,
                        .is_one_way = message.reply.empty()};
    if (message.subject.starts_with(ack_prefix)) {
      read_ack(message, request);
    } else if (message.is_pull()) {
      read_pull(message, request);
    } else if (message.subject.starts_with(api_prefix)) {
      if (message.subject.find(".CREATE.") != std::string::npos)
        request.kind = &request_kinds::subscribe;
      if (deletion_in(message)) request.kind = &request_kinds::ack;
    } else if (!message.subject.starts_with("$JS.") && !message.subject.starts_with("_INBOX.")) {
      request.kind = &request_kinds::publish;
      request.data = message.body;
      request.parts = {message.subject, message.headers, message.body};
      request.events.push_back({Kind::published, message.subject, "PUB", "", message.body});
    }
    if (!request.is_one_way) unanswered_[request.key] = message;
    return request;
  }

  static void read_ack(const NatsOperation& message, WireRequest& request) {
    QueueEvent event = event_for_ack_subject(message.subject, Kind::acknowledged);
    event.verb = "Ack";
    if (message.body.starts_with("-NAK"))
      std::tie(event.kind, event.verb) = std::pair(Kind::requeued, "Nak");
    if (message.body.starts_with("+TERM"))
      std::tie(event.kind, event.verb) = std::pair(Kind::rejected, "Term");

    const bool is_in_progress = message.body.starts_with("+WPI");
    request.text = fmt::format("{} for {}", is_in_progress ? "InProgress" : event.verb, event.tag);
    request.shape = is_in_progress ? "InProgress" : event.verb;
    if (is_in_progress) return;
    request.kind = &request_kinds::ack;
    request.events.push_back(event);
  }

  // The messages arrive under their own subjects, so they count as pushed.
  static void read_pull(const NatsOperation& message, WireRequest& request) {
    const JsonValue options = parse_json(message.body);
    const std::vector<std::string_view> tokens = list_items(message.subject, ".");
    request.is_one_way = request.blocks = true;
    request.shape = shape_of("pull " + std::string(tokens[tokens.size() - 2]), false);
    request.key.clear();
    request.events.push_back({.kind = Kind::subscribed,
                              .name = std::string(tokens[tokens.size() - 2]),
                              .verb = "a pull request",
                              .timeout = Duration(number_in(options, "expires")),
                              .heartbeat = Duration(number_in(options, "idle_heartbeat"))});
  }

  WireResponse response_in(const NatsOperation& message) {
    // A status, such as "NATS/1.0 503", comes from the server itself.
    constexpr std::string_view status_prefix = "NATS/1.0 ";
    const std::string status = message.headers.starts_with(status_prefix)
                                   ? message.headers.substr(0, message.headers.find('\r'))
                                   : "";
    if (const auto asked = unanswered_.extract(message.subject)) {
      const JsonValue json = parse_json(message.body);
      WireResponse response{.text = status.empty() ? message.body : status,
                            .is_error = !status.empty() || json.contains("error"),
                            .key = message.subject};
      response.has_changed_data = !response.is_error && !json.contains("duplicate");
      if (json.contains("error")) response.text = text_member(json["error"], "description");
      if (!asked.mapped().subject.starts_with(api_prefix)) return response;
      response.events = events_in_info(json);
      if (const auto deletion = deletion_in(asked.mapped()); deletion && !response.is_error)
        response.events.push_back(*deletion);
      if (const auto missed = missed_in(asked.mapped(), json)) response.events.push_back(*missed);
      return response;
    }
    if (status.ends_with("409 Leadership Change") || status.ends_with("409 Consumer Deleted"))
      return {.text = status, .is_pushed = true, .events = {{Kind::cancelled, "", status}}};
    if (!status.empty() || message.subject.starts_with("_INBOX."))
      return {.text = status, .is_pushed = true};

    const bool is_of_jetstream = message.reply.starts_with(ack_prefix);
    QueueEvent event = is_of_jetstream ? event_for_ack_subject(message.reply, Kind::delivered)
                                       : QueueEvent{Kind::taken};
    event.name = message.subject;
    event.verb = is_of_jetstream ? "MSG" : "a core subscription";
    event.body = message.body;
    return {.text = "MSG " + message.subject + (is_of_jetstream ? " as " + event.tag : ""),
            .has_changed_data = true,
            .is_pushed = true,
            .data = message.body,
            .events = {event}};
  }

  MessageBuffer from_client_;
  MessageBuffer from_server_;
  bool is_new_ = true;
  std::string foreign_;
  std::set<std::string> patterns_;
  std::map<std::string, NatsOperation> unanswered_;  // By the keys of the requests.
};

}  // namespace

std::optional<NatsOperation> nats_operation_in(std::string_view bytes) {
  constexpr std::string_view line_end = "\r\n";
  const std::size_t end = bytes.find(line_end);
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view line = bytes.substr(0, end);
  const std::vector<std::string_view> words = list_items(line, " \t");

  NatsOperation operation{words.empty() ? "" : in_capitals(words.front())};
  const bool has_headers = operation.name == "HPUB" || operation.name == "HMSG";
  if (has_headers) operation.name.erase(0, 1);
  if (words.size() > 1) operation.subject = words[1];
  // The name, the subject, the subscription's id in a MSG, and the sizes.
  const std::size_t words_min = (operation.name == "MSG" ? 4U : 3U) + (has_headers ? 1U : 0U);
  if ((operation.name != "PUB" && operation.name != "MSG") || words.size() < words_min) {
    if (operation.name == "-ERR") operation.body = line;
    operation.bytes = end + line_end.size();
    return operation;
  }

  const auto size_at = [&](std::size_t from_end) -> std::size_t {
    return integer_value<std::uint32_t>(words[words.size() - from_end]).value_or(0);
  };
  const std::size_t size = size_at(1);
  const std::size_t header_bytes = has_headers ? std::min(size, size_at(2)) : 0;
  if (bytes.size() < end + size + 2 * line_end.size()) return std::nullopt;
  if (words.size() > words_min) operation.reply = words[words.size() - (has_headers ? 3 : 2)];

  if (operation.name == "MSG") operation.subscription = words[2];
  const std::string_view content = bytes.substr(end + line_end.size(), size);
  operation.headers = content.substr(0, header_bytes);
  operation.body = content.substr(header_bytes);
  operation.bytes = end + size + 2 * line_end.size();
  return operation;
}

std::unique_ptr<WireProtocol> make_nats_protocol(bool) { return std::make_unique<NatsProtocol>(); }

}  // namespace faultline::harness
