// Parses AMQP 0-9-1 with RabbitMQ's extensions (the specification's section 4.2, and "Consumer
// Acknowledgements and Publisher Confirms" in RabbitMQ's documentation).
//
// The channels of a connection are independent, so responses are matched by key. An ack has no
// response, and a publish has one only on a channel with confirms or transactions.
#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "app/protocols/traffic_counter.h"
#include "app/servers/rabbitmq/frames.h"
#include "app/servers/rabbitmq/rabbitmq.h"

namespace faultline::harness {
namespace {

/// Names a method that has no meaning for a queue's messages.
std::string method_name(AmqpMethod method) {
  static const std::map<std::uint32_t, const char*> names{
      {0, "heartbeat"},
      {method_id(10, 11), "connection.start-ok"},
      {method_id(10, 40), "connection.open"},
      {method_id(10, 50), "connection.close"},
      {method_id(10, 51), "connection.close-ok"},
      {method_id(20, 10), "channel.open"},
      {method_id(20, 41), "channel.close-ok"},
      {method_id(40, 10), "exchange.declare"},
      {method_id(50, 20), "queue.bind"},
      {method_id(50, 30), "queue.purge"},
      {method_id(50, 40), "queue.delete"},
      {method_id(60, 30), "basic.cancel"},
      {method_id(85, 10), "confirm.select"},
      {method_id(90, 10), "tx.select"},
      {method_id(90, 30), "tx.rollback"}};
  const auto id = static_cast<std::uint32_t>(method);
  return names.contains(id) ? names.at(id) : fmt::format("method-{}.{}", id >> 16, id & 0xffff);
}

/// A method, with its content if it has one.
struct AmqpCommand {
  std::uint16_t channel = 0;
  AmqpMethod method{};
  std::string arguments{};
  std::string properties{};
  std::string body{};
  std::uint64_t body_bytes = 0;
};

/// Puts the frames of one direction together.
class AmqpCommandReader {
 public:
  MessageBuffer buffer;

  std::optional<AmqpCommand> next() {
    while (const std::optional<AmqpFrame> frame = amqp_frame_in(buffer.unread())) {
      buffer.take(frame->whole.size());
      if (auto command = read_frame(frame->type, frame->channel, ParameterReader(frame->payload)))
        return command;
    }
    return std::nullopt;
  }

 private:
  using enum AmqpFrame::Type;

  std::optional<AmqpCommand> read_frame(AmqpFrame::Type type, std::uint16_t channel,
                                        ParameterReader payload) {
    if (type == heartbeat_frame) return AmqpCommand{channel, AmqpMethod::heartbeat};
    if (type == method_frame) {
      using enum AmqpMethod;
      const auto method = static_cast<AmqpMethod>(payload.big_endian(4));
      AmqpCommand command{channel, method, std::string(payload.rest())};
      if (method != publish && method != returned && method != deliver && method != get_ok)
        return command;
      unfinished_[channel] = std::move(command);
      return std::nullopt;
    }

    const auto found = unfinished_.find(channel);
    if (found == unfinished_.end() || (type != header_frame && type != body_frame))
      return std::nullopt;
    AmqpCommand& command = found->second;
    if (type == header_frame) {
      payload.bytes(4);
      command.body_bytes = payload.big_endian(8);
      command.properties = payload.rest();
      if (command.body_bytes > wire_message_bytes_max) buffer.give_up();
    } else {
      command.body += payload.rest();
    }
    if (command.body.size() < command.body_bytes) return std::nullopt;
    return std::move(unfinished_.extract(found).mapped());
  }

  std::map<std::uint16_t, AmqpCommand> unfinished_;
};

class AmqpProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    from_client_.buffer.add(bytes);
    if (!has_header_ && !read_header()) return {};
    while (const std::optional<AmqpCommand> command = from_client_.next()) {
      const std::size_t known = requests_.size();
      read_request(*command);
      if (requests_.size() == known) add_request(nullptr, "").shape = method_name(command->method);
    }
    return std::exchange(requests_, {});
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    from_server_.buffer.add(bytes);
    while (const std::optional<AmqpCommand> command = from_server_.next()) read_response(*command);
    return std::exchange(responses_, {});
  }

  std::string foreign_protocol() const override { return foreign_; }

 private:
  using Kind = QueueEvent::Kind;

  struct Channel {
    bool has_confirms = false;
    bool has_transactions = false;
    std::uint64_t publishes = 0;
    std::set<std::uint64_t> unconfirmed;
    std::set<std::uint64_t> unacknowledged;
    std::vector<QueueEvent> in_transaction;
    std::optional<QueueEvent> declaration;  // It waits for its response.
    std::vector<QueueEvent> deletions;      // Likewise.
    std::string last_queue;                 // An empty name stands for this queue.
    QueueEvent last_subscription{Kind::subscribed};
    std::map<std::string, QueueEvent> consumers;  // The key is the consumer tag.
  };

  bool read_header() {
    constexpr std::size_t header_bytes = 8;
    if (from_client_.buffer.unread().size() < header_bytes) return false;
    const std::string_view header = from_client_.buffer.take(header_bytes);
    has_header_ = true;
    // Old clients send 1-1-0-9.
    if (header.starts_with("AMQP") && (header[6] == 9 || header[7] == 9)) return true;

    foreign_ = begins_tls(header) ? "TLS" : "another protocol than AMQP 0-9-1";
    if (header.starts_with("AMQP") && header[5] == 1) foreign_ = "AMQP 1.0";
    from_client_.buffer.give_up();
    from_server_.buffer.give_up();
    return false;
  }

  /// Number 0 is the channel's synchronous request. The others are publishes or deliveries.
  static std::string key_of(std::uint16_t channel, std::uint64_t number = 0) {
    return fmt::format("{}/{}", channel, number);
  }

  WireRequest& add_request(const RequestKind* kind, std::string text, std::string key = {}) {
    const bool is_one_way = key.empty();
    return requests_.emplace_back(WireRequest{
        .kind = kind, .text = std::move(text), .key = std::move(key), .is_one_way = is_one_way});
  }

  void read_request(const AmqpCommand& command) {
    using enum AmqpMethod;
    Channel& channel = channels_[command.channel];
    ParameterReader fields(command.arguments);
    if (command.method == channel_open) unanswered_.erase(command.channel);
    switch (command.method) {
      case connection_tune_ok: {
        fields.bytes(6);
        // The server closes the connection after two or three intervals of silence.
        const Duration interval = static_cast<std::int64_t>(fields.big_endian(2)) * 1s;
        return add_request(nullptr, "connection.tune-ok")
            .events.push_back(
                {.kind = Kind::configured, .timeout = 3 * interval, .heartbeat = interval});
      }
      case qos:
        fields.bytes(4);
        return add_request(nullptr, "basic.qos")
            .events.push_back({.kind = Kind::configured,
                               .limit = static_cast<std::int64_t>(fields.big_endian(2))});
      case channel_close:
        add_request(nullptr, "channel.close").events = close(command.channel, "channel.close");
        return;
      case channel_close_ok:  // Publishes may have crossed the server's close.
        count_refusal(command.channel);
        refusals_.erase(command.channel);
        return;
      case queue_declare: return read_declaration(channel, fields);
      case queue_bind: return read_binding(channel, fields);
      case queue_purge:
      case queue_delete: return read_deletion(command, channel, fields);
      case consume:
      case get: return read_subscription(command, channel, fields);
      case publish: return read_publish(command, channel, fields);
      case ack:
      case nack:
      case reject: return read_ack(command, channel, fields);
      case recover:
        add_request(nullptr, "basic.recover").events =
            settle(command.channel, 0, true, {Kind::requeued, "", "basic.recover"});
        return;
      case cancel: channel.consumers.erase(fields.short_string()); return;
      case confirm_select: channel.has_confirms = true; return;
      case tx_select: channel.has_transactions = true; return;
      case tx_commit:
        add_request(channel.in_transaction.empty() ? nullptr : &request_kinds::ack, "tx.commit",
                    key_of(command.channel))
            .events = std::exchange(channel.in_transaction, {});
        return;
      case tx_rollback: return channel.in_transaction.clear();
      default: return;
    }
  }

  void read_declaration(Channel& channel, ParameterReader fields) {
    enum : std::uint8_t { passive = 1, durable = 2, exclusive = 4, auto_delete = 8, no_wait = 16 };
    fields.bytes(2);
    QueueEvent event{Kind::declared, fields.short_string()};
    const std::uint64_t flags = fields.big_endian(1);
    if ((flags & durable) == 0) event.verb = "not durable";
    if ((flags & auto_delete) != 0) event.verb = "auto-delete";
    if ((flags & exclusive) != 0) event.verb = "exclusive";
    event.ends_with_connection = (flags & (auto_delete | exclusive)) != 0;
    event.is_transient = !event.verb.empty();

    channel.last_queue = event.name;
    WireRequest& request = add_request(nullptr, "queue.declare " + event.name);
    if ((flags & passive) != 0) return;
    if ((flags & no_wait) != 0) return request.events.push_back(event);
    channel.declaration = event;
  }

  void read_binding(const Channel& channel, ParameterReader fields) {
    fields.bytes(2);
    QueueEvent event{Kind::bound, fields.short_string()};
    if (event.name.empty()) event.name = channel.last_queue;
    event.subject = fields.short_string() + "/";
    event.subject += fields.short_string();

    WireRequest& request = add_request(nullptr, "");
    request.shape = method_name(AmqpMethod::queue_bind);
    request.events.push_back(event);
  }

  void read_deletion(const AmqpCommand& command, Channel& channel, ParameterReader fields) {
    fields.bytes(2);
    QueueEvent event{Kind::deleted, fields.short_string(), method_name(command.method)};
    if (event.name.empty()) event.name = channel.last_queue;
    const std::uint64_t no_wait = command.method == AmqpMethod::queue_purge ? 1 : 4;
    const bool waits = (fields.big_endian(1) & no_wait) == 0;

    WireRequest& request = add_request(&request_kinds::ack, event.verb + " " + event.name,
                                       waits ? key_of(command.channel) : "");
    request.shape = event.verb;
    (waits ? channel.deletions : request.events).push_back(event);
  }

  void read_subscription(const AmqpCommand& command, Channel& channel, ParameterReader fields) {
    const bool is_get = command.method == AmqpMethod::get;
    fields.bytes(2);
    QueueEvent event{Kind::subscribed, fields.short_string(),
                     is_get ? "basic.get" : "basic.consume"};
    if (event.name.empty()) event.name = channel.last_queue;
    const std::string tag = is_get ? "" : fields.short_string();
    const std::uint64_t flags = fields.big_endian(1);
    event.needs_no_ack = (flags & (is_get ? 1 : 2)) != 0;
    const bool waits = is_get || (flags & 8) == 0;

    channel.last_subscription = event;
    if (traffic != nullptr) traffic->add_subscription(event.name);
    if (!tag.empty()) channel.consumers.insert_or_assign(tag, event);
    add_request(is_get ? &request_kinds::delivery : &request_kinds::subscribe,
                event.verb + " " + event.name + (event.needs_no_ack ? " (auto-ack)" : ""),
                waits ? key_of(command.channel) : "")
        .events.push_back(event);
  }

  void read_publish(const AmqpCommand& command, Channel& channel, ParameterReader fields) {
    fields.bytes(2);
    const std::string exchange = fields.short_string();
    const std::string routing_key = fields.short_string();
    const std::string name = exchange.empty() ? routing_key : exchange + "/" + routing_key;
    const bool has_response = channel.has_confirms || channel.has_transactions;
    if (has_response) channel.unconfirmed.insert(++channel.publishes);
    if (!has_response && traffic != nullptr) ++unanswered_[command.channel][name];

    WireRequest& request =
        add_request(&request_kinds::publish, "basic.publish " + name,
                    has_response ? key_of(command.channel, channel.publishes) : "");
    request.data = command.body;
    request.parts = {exchange, routing_key, command.properties, command.body};
    request.events.push_back({.kind = Kind::published,
                              .name = name,
                              .verb = "basic.publish",
                              .body = command.body,
                              .is_transient = !is_persistent_in_amqp(command.properties)});
  }

  void read_ack(const AmqpCommand& command, Channel& channel, ParameterReader fields) {
    const std::uint64_t tag = fields.big_endian(8);
    const std::uint64_t flags = fields.big_endian(1);
    const bool is_reject = command.method == AmqpMethod::reject;
    const bool is_multiple = !is_reject && (flags & 1) != 0;

    QueueEvent model{Kind::acknowledged, "", "basic.ack"};
    if (command.method != AmqpMethod::ack) {
      const bool requeues = (flags & (is_reject ? 1 : 2)) != 0;
      model = {requeues ? Kind::requeued : Kind::rejected, "",
               fmt::format("basic.{} with requeue={}", is_reject ? "reject" : "nack", requeues)};
    }

    std::vector<QueueEvent> events = settle(command.channel, tag, is_multiple, model);
    WireRequest& request = add_request(
        &request_kinds::ack,
        fmt::format("{} for {}tag {}", model.verb, is_multiple ? "all up to " : "", tag));
    request.shape = model.verb;
    std::ranges::move(events, std::back_inserter(channel.has_transactions ? channel.in_transaction
                                                                          : request.events));
  }

  /// Removes the numbers that an ack covers from `open`, and returns them.
  static std::vector<std::uint64_t> take_covered(std::set<std::uint64_t>& open, std::uint64_t tag,
                                                 bool is_multiple) {
    const auto begin = is_multiple ? open.begin() : open.lower_bound(tag);
    const auto end = is_multiple && tag == 0 ? open.end() : open.upper_bound(tag);
    std::vector<std::uint64_t> covered(begin, end);
    open.erase(begin, end);
    return covered;
  }

  /// Returns `model` for each delivery that the tag covers.
  std::vector<QueueEvent> settle(std::uint16_t channel, std::uint64_t tag, bool is_multiple,
                                 QueueEvent model) {
    // A transaction that is rolled back leaves its deliveries open.
    std::set<std::uint64_t> copy;
    Channel& state = channels_[channel];
    if (state.has_transactions) copy = state.unacknowledged;

    std::vector<QueueEvent> events;
    for (const std::uint64_t one :
         take_covered(state.has_transactions ? copy : state.unacknowledged, tag, is_multiple)) {
      model.tag = key_of(channel, one);
      model.is_cumulative = one != tag;
      events.push_back(model);
    }
    return events;
  }

  bool has_consumers() const {
    return std::ranges::any_of(channels_,
                               [](const auto& one) { return !one.second.consumers.empty(); });
  }

  std::vector<QueueEvent> close(std::uint16_t channel, const std::string& verb) {
    std::vector<QueueEvent> events = settle(channel, 0, true, {Kind::released, "", verb});
    if (!std::exchange(channels_[channel].consumers, {}).empty() && !has_consumers())
      events.push_back({Kind::cancelled, "", verb});
    std::set<std::uint64_t> unconfirmed = std::move(channels_[channel].unconfirmed);
    channels_[channel] = {};
    channels_[channel].unconfirmed = std::move(unconfirmed);
    return events;
  }

  /// Without confirms, only the reason for which a channel was closed shows a refused publish.
  void count_refusal(std::uint16_t channel) {
    std::string exchange;
    if (traffic == nullptr || !refusals_.contains(channel) ||
        !RE2::PartialMatch(refusals_[channel], "exchange '([^']+)'", &exchange))
      return;
    for (const auto& [name, count] : std::exchange(unanswered_[channel], {})) {
      if (name.starts_with(exchange + "/")) traffic->refuse_sent(name, count, refusals_[channel]);
    }
  }

  /// Responds to each publish that the tag covers.
  void confirm(std::uint16_t channel, std::uint64_t tag, bool is_multiple, const std::string& text,
               bool is_error) {
    for (const std::uint64_t one : take_covered(channels_[channel].unconfirmed, tag, is_multiple))
      responses_.push_back({.text = text,
                            .is_error = is_error,
                            .has_changed_data = !is_error,
                            .key = key_of(channel, one)});
  }

  void read_response(const AmqpCommand& command) {
    using enum AmqpMethod;
    Channel& channel = channels_[command.channel];
    ParameterReader fields(command.arguments);
    const std::string key = key_of(command.channel);
    switch (command.method) {
      case queue_declare_ok:
        channel.last_queue = fields.short_string();
        if (!channel.declaration) return;
        channel.declaration->name = channel.last_queue;
        return responses_.push_back({.text = "queue.declare-ok",
                                     .is_pushed = true,
                                     .events = {*std::exchange(channel.declaration, {})}});
      case queue_purge_ok:
      case queue_delete_ok:
        return responses_.push_back({.text = "OK",
                                     .has_changed_data = fields.big_endian(4) > 0,
                                     .key = key,
                                     .events = std::exchange(channel.deletions, {})});
      case consume_ok:
        channel.consumers.emplace(fields.short_string(), channel.last_subscription);
        return responses_.push_back({.text = "basic.consume-ok", .key = key});
      case cancel:
        channel.consumers.erase(fields.short_string());
        if (has_consumers()) return;
        return responses_.push_back({.text = "basic.cancel",
                                     .is_pushed = true,
                                     .events = {{Kind::cancelled, "", "basic.cancel"}}});
      case channel_close_ok:  // Deliveries may have crossed the client's close.
        return responses_.push_back({.text = "channel.close-ok",
                                     .is_pushed = true,
                                     .events = close(command.channel, "channel.close")});
      case get_empty: return responses_.push_back({.text = "basic.get-empty", .key = key});
      case get_ok:
      case deliver: return read_delivery(command, channel, fields);
      case ack:
      case nack: {
        const std::uint64_t tag = fields.big_endian(8);
        const bool is_nack = command.method == nack;
        return confirm(command.channel, tag, (fields.big_endian(1) & 1) != 0,
                       is_nack ? "basic.nack" : "basic.ack", is_nack);
      }
      case tx_commit_ok:
        confirm(command.channel, 0, true, "tx.commit-ok", false);
        return responses_.push_back({.text = "tx.commit-ok", .has_changed_data = true, .key = key});
      case tx_rollback_ok: return confirm(command.channel, 0, true, "tx.rollback-ok", true);
      case channel_close:
      case connection_close: {
        fields.bytes(2);
        const std::string reason = fields.short_string();
        if (static_cast<AmqpMethod>(fields.big_endian(4)) == publish)
          refusals_[command.channel] = reason;
        count_refusal(command.channel);
        confirm(command.channel, 0, true, reason, true);
        return responses_.push_back({.text = reason,
                                     .is_error = true,
                                     .key = key,
                                     .events = close(command.channel, reason)});
      }
      default: return;
    }
  }

  void read_delivery(const AmqpCommand& command, Channel& channel, ParameterReader fields) {
    const bool is_pushed = command.method == AmqpMethod::deliver;
    const std::string consumer_tag = is_pushed ? fields.short_string() : "";
    const auto consumer = channel.consumers.find(consumer_tag);
    const QueueEvent& subscription =
        consumer == channel.consumers.end() ? channel.last_subscription : consumer->second;
    const std::uint64_t tag = fields.big_endian(8);
    const bool is_redelivered = (fields.big_endian(1) & 1) != 0;
    if (!subscription.needs_no_ack) channel.unacknowledged.insert(tag);
    if (traffic != nullptr) {
      const std::string exchange = fields.short_string();
      traffic->add_received(
          exchange.empty() ? subscription.name : exchange + "/" + fields.short_string(),
          subscription.name);
    }

    const std::string verb = is_pushed ? "basic.deliver" : "basic.get";
    responses_.push_back(
        {.text = fmt::format("{} {} with tag {}{}", verb, subscription.name, tag,
                             is_redelivered ? ", redelivered" : ""),
         .has_changed_data = true,
         .key = is_pushed ? "" : key_of(command.channel),
         .is_pushed = is_pushed,
         .data = command.body,
         .events = {{subscription.needs_no_ack ? Kind::taken : Kind::delivered, subscription.name,
                     subscription.needs_no_ack ? "auto-ack" : verb, key_of(command.channel, tag),
                     command.body, consumer_tag}}});
  }

  AmqpCommandReader from_client_;
  AmqpCommandReader from_server_;
  bool has_header_ = false;
  std::string foreign_;
  std::map<std::uint16_t, Channel> channels_;
  std::map<std::uint16_t, std::string> refusals_;  // Of the channels that a publish has closed.
  /// How many publishes without confirms each channel has sent to each destination.
  std::map<std::uint16_t, std::map<std::string, std::size_t>> unanswered_;
  std::vector<WireRequest> requests_;
  std::vector<WireResponse> responses_;
};

}  // namespace

bool is_persistent_in_amqp(std::string_view properties) {
  ParameterReader fields(properties);
  const std::uint64_t flags = fields.big_endian(2);
  if ((flags & 0x8000) != 0) fields.short_string();               // content-type
  if ((flags & 0x4000) != 0) fields.short_string();               // content-encoding
  if ((flags & 0x2000) != 0) fields.bytes(fields.big_endian(4));  // headers
  return (flags & 0x1000) != 0 && fields.big_endian(1) == 2;
}

std::unique_ptr<WireProtocol> make_amqp_protocol(bool) { return std::make_unique<AmqpProtocol>(); }

}  // namespace faultline::harness
