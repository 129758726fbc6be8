// Gives the errors of a RabbitMQ in a failover or under pressure (see "Consumer Cancel
// Notification", "Delivery Acknowledgement Timeout" and "Blocked Connection Notifications" in its
// documentation).
//
//   the program gets     the server gets
//   basic.cancel         basic.cancel
//   channel.close        an ack with an unknown tag, for which it closes the channel
//   basic.nack           the publish, with a routing key that no queue has
//   connection.blocked   only heartbeats. It opens and closes a spare channel, and those two
//                        responses become the notifications
#include <fmt/format.h>

#include "app/servers/rabbitmq/frames.h"
#include "app/servers/rabbitmq/rabbitmq.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::string_view cancelled_consumer = "basic.cancel";
constexpr std::string_view closed_channel = "channel.close";
constexpr std::string_view nacked_publish = "basic.nack";
constexpr std::string_view blocked_connection = "connection.blocked";

class AmqpErrors final : public ErrorInjector {
 public:
  using ErrorInjector::ErrorInjector;

  void on_event(const QueueEvent& event) override {
    constexpr std::uint64_t unknown_tag = INT64_MAX;
    const bool needs_ack = event.kind == QueueEvent::Kind::delivered;
    if (!needs_ack && event.kind != QueueEvent::Kind::taken) return;
    const auto found = channels_.find(
        integer_value<std::uint16_t>(event.tag.substr(0, event.tag.find('/'))).value_or(0));
    if (found == channels_.end() || found->second.is_closing) return;

    auto& [number, channel] = *found;
    std::string& next = channel.missing_content > 0 ? channel.after_content : to_server;
    const bool can_cancel =
        takes_cancel_ && !event.via.empty() && !channel.cancelled.contains(event.via);
    if (can_cancel && due().take(cancelled_consumer, &request_kinds::delivery)) {
      channel.cancelled.insert(event.via);
      next += amqp_method(number, AmqpMethod::cancel, amqp_string(event.via) + '\0');
    } else if (needs_ack && due().take(closed_channel, &request_kinds::delivery)) {
      channel.is_closing = channel.times_out = true;
      next += amqp_method(number, AmqpMethod::ack, amqp_number(unknown_tag, 8) + '\0');
    }
  }

  bool is_blocked() const override { return is_blocked_; }

 private:
  struct Channel {
    bool has_confirms = false;
    std::uint64_t publishes = 0;
    std::map<std::uint64_t, bool> unconfirmed;  // The value says whether it gets a nack.
    // No method may come between the frames of a message.
    std::uint64_t missing_content = 0;
    std::string after_content;
    bool is_closing = false;
    // A fault has asked the server for these.
    std::set<std::string> cancelled;
    bool times_out = false;
  };

  void pass_requests(std::string_view& bytes, std::span<WireRequest>) override {
    constexpr std::size_t header_bytes = 8;
    if (!has_header_ && bytes.size() < header_bytes) return;
    if (!std::exchange(has_header_, true)) to_server += take_front(bytes, header_bytes);

    while (const std::optional<AmqpFrame> frame = amqp_frame_in(bytes)) {
      const bool is_publish = frame->method() == AmqpMethod::publish;
      if (is_publish) set_blocked(due().take(blocked_connection, &request_kinds::publish));
      if (is_blocked_) return;

      bytes.remove_prefix(frame->whole.size());
      to_server += is_publish ? publish_for(*frame) : std::string(frame->whole);
      note_request(*frame);
    }
  }

  void set_blocked(bool blocks) {
    if (blocks) {
      due().note_given(blocked_connection);
      // The real server expects no heartbeats from a connection that it has blocked.
      to_server += amqp_frame(AmqpFrame::heartbeat_frame, 0, "");
    }
    if (std::exchange(is_blocked_, blocks) == blocks || !takes_blocked_) return;

    if (blocks) {
      spare_ = channel_max_;
      while (spare_ > 0 && channels_.contains(spare_)) --spare_;
    }
    if (spare_ == 0) return;
    ++notifications_;
    to_server += blocks ? amqp_method(spare_, AmqpMethod::channel_open, amqp_string(""))
                        : close_frame(spare_, 200, "");
  }

  static std::string close_frame(std::uint16_t channel, std::uint16_t code, std::string_view text) {
    return amqp_method(channel, AmqpMethod::channel_close,
                       amqp_number(code, 2) + amqp_string(text) + amqp_number(0, 4));
  }

  std::string publish_for(const AmqpFrame& frame) {
    Channel& channel = channels_[frame.channel];
    channel.missing_content = UINT64_MAX;  // Until its header.
    const bool fails = channel.has_confirms && due().take(nacked_publish, &request_kinds::publish);
    if (channel.has_confirms) channel.unconfirmed[++channel.publishes] = fails;
    if (!fails) return std::string(frame.whole);
    return amqp_method(frame.channel, AmqpMethod::publish,
                       amqp_number(0, 2) + amqp_string("") + amqp_string("amq.no-queue") + '\0');
  }

  void note_request(const AmqpFrame& frame) {
    ParameterReader fields = frame.fields();
    if (frame.type == AmqpFrame::header_frame || frame.type == AmqpFrame::body_frame) {
      Channel& channel = channels_[frame.channel];
      channel.missing_content = frame.type == AmqpFrame::header_frame
                                    ? fields.big_endian(8)
                                    : channel.missing_content - frame.payload.size();
      if (channel.missing_content == 0) to_server += std::exchange(channel.after_content, {});
    }

    const auto has_capability = [&](std::string_view name) {
      return frame.payload.find(amqp_string(name) + "t\1") != std::string_view::npos;
    };
    switch (frame.method()) {
      case AmqpMethod::connection_start_ok:
        takes_cancel_ = has_capability("consumer_cancel_notify");
        takes_blocked_ = has_capability("connection.blocked");
        return;
      case AmqpMethod::connection_tune_ok:
        channel_max_ = static_cast<std::uint16_t>(fields.big_endian(2));
        if (channel_max_ == 0) channel_max_ = UINT16_MAX;
        return;
      case AmqpMethod::channel_open: channels_[frame.channel] = {}; return;
      case AmqpMethod::channel_close: channels_[frame.channel].is_closing = true; return;
      case AmqpMethod::confirm_select: channels_[frame.channel].has_confirms = true; return;
      default: return;
    }
  }

  void pass_responses(std::string_view& bytes) override {
    while (const std::optional<AmqpFrame> frame = amqp_frame_in(bytes)) {
      bytes.remove_prefix(frame->whole.size());
      const std::string replaced = response_for(*frame);
      to_program += replaced.empty() ? frame->whole : replaced;
    }
  }

  /// Returns an empty string if the frame stays as it is.
  std::string response_for(const AmqpFrame& frame) {
    const AmqpMethod method = frame.method();
    if (notifications_ > 0 && frame.channel == spare_) {
      --notifications_;
      return method == AmqpMethod::channel_close_ok
                 ? amqp_method(0, AmqpMethod::connection_unblocked, "")
                 : amqp_method(0, AmqpMethod::connection_blocked, amqp_string("low on memory"));
    }

    const auto found = channels_.find(frame.channel);
    if (found == channels_.end()) return {};
    Channel& channel = found->second;
    if (method == AmqpMethod::ack || method == AmqpMethod::nack)
      return confirms_for(frame, channel);
    if (method == AmqpMethod::cancel_ok) {
      const std::string consumer = frame.fields().short_string();
      if (channel.cancelled.erase(consumer) == 0) return {};
      due().note_given(cancelled_consumer);
      return amqp_method(frame.channel, AmqpMethod::cancel, amqp_string(consumer) + '\1');
    }
    if (method != AmqpMethod::channel_close && method != AmqpMethod::channel_close_ok) return {};

    const bool is_injected = channel.times_out && method == AmqpMethod::channel_close;
    channel = {};
    channel.is_closing = true;
    if (!is_injected) return {};
    due().note_given(closed_channel);
    return close_frame(
        frame.channel, 406,
        fmt::format("PRECONDITION_FAILED - delivery acknowledgement on channel {} timed out. "
                    "Timeout value used: 1800000 ms. This timeout value can be configured, see "
                    "consumers doc guide to learn more",
                    frame.channel));
  }

  /// A confirm that covers a failed publish becomes one confirm for each publish.
  std::string confirms_for(const AmqpFrame& frame, Channel& channel) {
    ParameterReader fields = frame.fields();
    const std::uint64_t tag = fields.big_endian(8);
    const bool is_multiple = (fields.big_endian(1) & 1) != 0;
    const auto begin = channel.unconfirmed.lower_bound(is_multiple ? 0 : tag);
    const auto end = channel.unconfirmed.upper_bound(tag);

    std::string confirms;
    if (std::any_of(begin, end, [](const auto& one) { return one.second; })) {
      due().note_given(nacked_publish);
      for (auto one = begin; one != end; ++one)
        confirms += amqp_method(frame.channel, one->second ? AmqpMethod::nack : frame.method(),
                                amqp_number(one->first, 8) + '\0');
    }
    channel.unconfirmed.erase(begin, end);
    return confirms;
  }

  bool has_header_ = false;
  bool takes_cancel_ = false;  // The server notifies only a client that has asked for it.
  bool takes_blocked_ = false;
  std::uint16_t channel_max_ = 0;
  std::map<std::uint16_t, Channel> channels_;

  bool is_blocked_ = false;
  std::uint16_t spare_ = 0;
  std::size_t notifications_ = 0;  // The responses that are to come on the spare channel.
};

}  // namespace

std::vector<RequestErrors> amqp_errors() {
  return {{&request_kinds::publish, {nacked_publish}, {}, {nacked_publish, blocked_connection}},
          {&request_kinds::delivery, {}, {cancelled_consumer, closed_channel}}};
}

std::unique_ptr<ErrorInjector> make_amqp_injector(DueErrors& due) {
  return std::make_unique<AmqpErrors>(due);
}

}  // namespace faultline::harness
