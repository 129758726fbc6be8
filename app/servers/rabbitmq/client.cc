// The queues and exchanges of RabbitMQ, through rabbitmq-c.
#if __has_include(<rabbitmq-c/amqp.h>)
#include <rabbitmq-c/amqp.h>
#include <rabbitmq-c/tcp_socket.h>
#else
#include <amqp.h>
#include <amqp_tcp_socket.h>
#endif

#include <algorithm>
#include <nlohmann/json.hpp>

#include "app/servers/rabbitmq/rabbitmq.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr amqp_channel_t only_channel = 1;

/// The library does not change the bytes, although its type would let it.
amqp_bytes_t bytes_of(std::string_view text) {
  return {text.size(), const_cast<char*>(text.data())};  // NOLINT(*-const-cast)
}
std::string text_of(amqp_bytes_t bytes) {
  return {static_cast<const char*>(bytes.bytes), bytes.len};
}

amqp_table_entry_t entry_of(std::string_view name, std::string_view value, bool may_be_number) {
  amqp_table_entry_t entry{bytes_of(name), {AMQP_FIELD_KIND_UTF8, {}}};
  entry.value.value.bytes = bytes_of(value);
  if (const auto number = integer_value<std::int64_t>(value); number && may_be_number) {
    entry.value.kind = AMQP_FIELD_KIND_I64;
    entry.value.value.i64 = *number;
  }
  return entry;
}

amqp_table_t table_of(std::vector<amqp_table_entry_t>& entries) {
  return {static_cast<int>(entries.size()), entries.data()};
}

/// Returns false if the class basic has no such property, or if the value does not fit it.
bool set_property(amqp_basic_properties_t& properties, std::string_view name,
                  std::string_view value) {
  const auto set = [&]<class Field>(std::string_view own_name, amqp_flags_t flag, Field& field) {
    std::optional<Field> parsed;
    if constexpr (std::is_integral_v<Field>) {
      parsed = integer_value<Field>(value);
    } else if (value.size() <= UINT8_MAX) {
      parsed = bytes_of(value);
    }
    if (name != own_name || !parsed) return false;
    field = *parsed;
    properties._flags |= flag;
    return true;
  };
  return set("content-type", AMQP_BASIC_CONTENT_TYPE_FLAG, properties.content_type) ||
         set("content-encoding", AMQP_BASIC_CONTENT_ENCODING_FLAG, properties.content_encoding) ||
         set("delivery-mode", AMQP_BASIC_DELIVERY_MODE_FLAG, properties.delivery_mode) ||
         set("priority", AMQP_BASIC_PRIORITY_FLAG, properties.priority) ||
         set("correlation-id", AMQP_BASIC_CORRELATION_ID_FLAG, properties.correlation_id) ||
         set("reply-to", AMQP_BASIC_REPLY_TO_FLAG, properties.reply_to) ||
         set("expiration", AMQP_BASIC_EXPIRATION_FLAG, properties.expiration) ||
         set("message-id", AMQP_BASIC_MESSAGE_ID_FLAG, properties.message_id) ||
         set("timestamp", AMQP_BASIC_TIMESTAMP_FLAG, properties.timestamp) ||
         set("type", AMQP_BASIC_TYPE_FLAG, properties.type) ||
         set("user-id", AMQP_BASIC_USER_ID_FLAG, properties.user_id) ||
         set("app-id", AMQP_BASIC_APP_ID_FLAG, properties.app_id) ||
         set("cluster-id", AMQP_BASIC_CLUSTER_ID_FLAG, properties.cluster_id);
}

/// Returns the exchange and the routing key. A queue is a key of the default exchange.
std::pair<std::string, std::string> route_of(const std::string& name) {
  const std::size_t slash = name.find('/');
  if (slash == std::string::npos) return {"", name};
  return {name.substr(0, slash), name.substr(slash + 1)};
}

/// The output of an exchange is collected in a queue of Faultline's own.
std::string queue_of(const std::string& name) {
  return route_of(name).first.empty() ? name : "faultline." + name;
}

class RabbitConnection final : public QueueConnection {
 public:
  Result<> open(const Url& url) {
    const int status =
        amqp_socket_open(amqp_tcp_socket_new(state()), url.address.host.c_str(), url.address.port);
    if (status != AMQP_STATUS_OK) return queue_error(amqp_error_string2(status));

    std::string vhost = percent_decoded(url.target.substr(1));
    if (vhost.empty()) vhost = "/";
    const bool is_guest = url.user.empty();
    const amqp_rpc_reply_t login = amqp_login(
        state(), vhost.c_str(), 0, AMQP_DEFAULT_FRAME_SIZE, /*heartbeat=*/0, AMQP_SASL_METHOD_PLAIN,
        is_guest ? "guest" : url.user.c_str(), is_guest ? "guest" : url.password.reveal().c_str());
    if (login.reply_type != AMQP_RESPONSE_NORMAL) return queue_error("the login has failed");
    return open_channel();
  }

  Result<> publish(const QueueRequest& request, QueueReply& reply) override {
    std::map<std::uint64_t, std::size_t> unconfirmed;  // The index of each publish's message.
    std::multimap<std::string, std::size_t> by_body;
    const auto [exchange, key] = route_of(request.name);
    for (std::size_t index = 0; index < request.messages.size(); ++index) {
      const QueueMessage& message = request.messages[index];
      reply.outcomes[index] = QueueReply::Outcome::unknown;
      const auto note_publish = [&](const std::string& body) {
        unconfirmed[++publishes_] = index;
        by_body.emplace(body, index);
      };
      for (const std::vector<std::string>& parts : message.recorded) {
        TRY(send_recorded(parts));
        note_publish(parts.at(3));
      }
      if (!message.recorded.empty()) continue;
      TRY(send_persistent(exchange, key, message));
      note_publish(message.body);
    }

    while (!unconfirmed.empty()) TRY(await_confirm(unconfirmed, by_body, reply));
    amqp_maybe_release_buffers(state());
    return {};
  }

  Result<> create(const std::string& name) override {
    const std::string queue = queue_of(name);
    if (TRY(ready_in(queue)).code == AMQP_NOT_FOUND)
      TRY(run(std::vector<std::string>{"queue", queue}));
    const auto [exchange, key] = route_of(name);
    return exchange.empty() ? Result<>()
                            : run(std::vector<std::string>{"bind", queue, exchange, key});
  }

  // RabbitMQ does not count the unacknowledged messages. It does not show an exclusive queue, which
  // has only what was published since its present connection declared it.
  Result<std::int64_t> count(const QueueRequest& request) override {
    return TRY(ready_in(request.name)).ready;
  }

  Result<std::vector<std::string>> read(const QueueRequest& request) override {
    const std::string queue = queue_of(request.name);
    std::vector<std::string> bodies;
    for (std::int64_t left = TRY(ready_in(queue)).ready; left > 0; --left) {
      const amqp_rpc_reply_t got =
          amqp_basic_get(state(), only_channel, bytes_of(queue), /*no_ack=*/1);
      if (got.reply_type != AMQP_RESPONSE_NORMAL || got.reply.id != AMQP_BASIC_GET_OK_METHOD) break;
      bodies.push_back(TRY(read_body()));
    }
    amqp_maybe_release_buffers(state());
    return bodies;
  }

  Result<> run(std::span<const std::string> words) override {
    if (words.front() == "queue" && words.size() > 1) {
      std::vector<amqp_table_entry_t> arguments;
      for (const std::string_view word : words.subspan(2)) {
        const std::size_t equals = word.find('=');
        if (equals == std::string_view::npos) return queue_error("expected ARGUMENT=VALUE");
        arguments.push_back(entry_of(word.substr(0, equals), word.substr(equals + 1), true));
      }
      amqp_queue_declare(state(), only_channel, bytes_of(words[1]), /*passive=*/0, /*durable=*/1,
                         /*exclusive=*/0, /*auto_delete=*/0, table_of(arguments));
    } else if (words.front() == "exchange" && words.size() == 3) {
      amqp_exchange_declare(state(), only_channel, bytes_of(words[1]), bytes_of(words[2]),
                            /*passive=*/0, /*durable=*/1, /*auto_delete=*/0, /*internal=*/0,
                            amqp_empty_table);
    } else if (words.front() == "bind" && (words.size() == 3 || words.size() == 4)) {
      amqp_queue_bind(state(), only_channel, bytes_of(words[1]), bytes_of(words[2]),
                      words.size() == 4 ? bytes_of(words[3]) : amqp_empty_bytes, amqp_empty_table);
    } else {
      return queue_error(
          "expected 'queue NAME [ARGUMENT=VALUE...]', 'exchange NAME TYPE' or 'bind QUEUE EXCHANGE "
          "[KEY]'");
    }
    return last_result();
  }

 private:
  struct Lookup {
    std::int64_t ready = 0;
    int code = AMQP_REPLY_SUCCESS;
  };

  amqp_connection_state_t state() const { return state_.get(); }

  Result<> last_result() const {
    const amqp_rpc_reply_t reply = amqp_get_rpc_reply(state());
    if (reply.reply_type == AMQP_RESPONSE_NORMAL) return {};
    if (reply.reply_type != AMQP_RESPONSE_SERVER_EXCEPTION)
      return queue_error(amqp_error_string2(reply.library_error));
    // The two kinds of close have the same fields.
    return queue_error(
        text_of(static_cast<amqp_channel_close_t*>(reply.reply.decoded)->reply_text));
  }

  Result<> open_channel() {
    publishes_ = 0;
    amqp_channel_open(state(), only_channel);
    TRY(last_result());
    amqp_confirm_select(state(), only_channel);
    return last_result();
  }

  Result<> reopen_channel() {
    amqp_channel_close_ok_t closed{};
    amqp_send_method(state(), only_channel, AMQP_CHANNEL_CLOSE_OK_METHOD, &closed);
    return open_channel();
  }

  Result<Lookup> ready_in(const std::string& queue) {
    if (const amqp_queue_declare_ok_t* found = amqp_queue_declare(
            state(), only_channel, bytes_of(queue), /*passive=*/1, 0, 0, 0, amqp_empty_table))
      return Lookup{found->message_count};

    const amqp_rpc_reply_t reply = amqp_get_rpc_reply(state());
    if (reply.reply.id != AMQP_CHANNEL_CLOSE_METHOD) return last_result().error();
    const int code = static_cast<amqp_channel_close_t*>(reply.reply.decoded)->reply_code;
    TRY(reopen_channel());
    return Lookup{0, code};
  }

  Result<> send(const std::string& exchange, const std::string& key,
                const amqp_basic_properties_t& properties, const std::string& body) {
    const int status =
        amqp_basic_publish(state(), only_channel, bytes_of(exchange), bytes_of(key),
                           /*mandatory=*/1, /*immediate=*/0, &properties, bytes_of(body));
    return status == AMQP_STATUS_OK ? Result<>() : queue_error(amqp_error_string2(status));
  }

  Result<> send_persistent(const std::string& exchange, const std::string& key,
                           const QueueMessage& message) {
    amqp_basic_properties_t properties{};
    properties._flags =
        AMQP_BASIC_CONTENT_TYPE_FLAG | AMQP_BASIC_DELIVERY_MODE_FLAG | AMQP_BASIC_HEADERS_FLAG;
    properties.delivery_mode = AMQP_DELIVERY_PERSISTENT;
    properties.content_type =
        bytes_of(nlohmann::json::accept(message.body) ? "application/json" : "text/plain");

    std::vector<amqp_table_entry_t> headers;
    for (const auto& [name, value] : message.headers) {
      // The server acts on these three, so a header of the program's own must not set them.
      const bool needs_prefix =
          name == "user-id" || name == "expiration" || name == "delivery-mode";
      if (name.starts_with("amqp-") &&
          set_property(properties, name.substr(name.find('-') + 1), value))
        continue;
      const bool is_property = !needs_prefix && set_property(properties, name, value);
      // A program may have a header of its own with such an ordinary name.
      if (!is_property || (name != "content-type" && name != "message-id"))
        headers.push_back(entry_of(name, value, false));
    }
    properties.headers = table_of(headers);
    return send(exchange, key, properties, message.body);
  }

  Result<> send_recorded(const std::vector<std::string>& parts) {
    amqp_pool_t pool;
    init_amqp_pool(&pool, AMQP_DEFAULT_FRAME_SIZE);
    void* properties = nullptr;
    const int status =
        amqp_decode_properties(AMQP_BASIC_CLASS, &pool, bytes_of(parts.at(2)), &properties);
    Result<> sent = status < 0
                        ? queue_error(amqp_error_string2(status))
                        : send(parts[0], parts[1],
                               *static_cast<amqp_basic_properties_t*>(properties), parts.at(3));
    empty_amqp_pool(&pool);
    return sent;
  }

  Result<std::string> read_body() {
    amqp_message_t message;
    if (amqp_read_message(state(), only_channel, &message, 0).reply_type != AMQP_RESPONSE_NORMAL)
      return queue_error("a message could not be read");
    std::string body = text_of(message.body);
    amqp_destroy_message(&message);
    return body;
  }

  // A message that no queue takes is returned, and then confirmed.
  Result<> await_confirm(std::map<std::uint64_t, std::size_t>& unconfirmed,
                         std::multimap<std::string, std::size_t>& by_body, QueueReply& reply) {
    using Outcome = QueueReply::Outcome;
    amqp_frame_t frame;
    if (const int status = amqp_simple_wait_frame(state(), &frame); status != AMQP_STATUS_OK)
      return queue_error(amqp_error_string2(status));
    if (frame.frame_type != AMQP_FRAME_METHOD) return {};
    const amqp_method_t& method = frame.payload.method;

    if (method.id == AMQP_BASIC_RETURN_METHOD) {
      // A record of which any publish was routed must not be sent again.
      const auto returned = by_body.extract(TRY(read_body()));
      if (returned && std::ranges::none_of(by_body, [&](const auto& one) {
            return one.second == returned.mapped();
          }))
        reply.outcomes[returned.mapped()] = Outcome::refused;
      reply.error = "no queue has that name, or is bound with that key";
    } else if (method.id == AMQP_BASIC_ACK_METHOD || method.id == AMQP_BASIC_NACK_METHOD) {
      // A nack begins with the same fields.
      const auto& ack = *static_cast<amqp_basic_ack_t*>(method.decoded);
      std::erase_if(unconfirmed, [&](const auto& one) {
        const bool is_covered =
            ack.multiple != 0 ? one.first <= ack.delivery_tag : one.first == ack.delivery_tag;
        if (is_covered && method.id == AMQP_BASIC_ACK_METHOD &&
            reply.outcomes[one.second] == Outcome::unknown)
          reply.outcomes[one.second] = Outcome::stored;
        return is_covered;
      });
    } else if (method.id == AMQP_CHANNEL_CLOSE_METHOD ||
               method.id == AMQP_CONNECTION_CLOSE_METHOD) {
      const auto& close = *static_cast<amqp_channel_close_t*>(method.decoded);
      if (close.reply_code == AMQP_NOT_FOUND)
        std::ranges::replace(reply.outcomes, Outcome::unknown, Outcome::refused);
      return queue_error(text_of(close.reply_text));
    }
    return {};
  }

  std::unique_ptr<amqp_connection_state_t_, decltype(&amqp_destroy_connection)> state_{
      amqp_new_connection(), amqp_destroy_connection};
  std::uint64_t publishes_ = 0;
};

}  // namespace

Result<std::unique_ptr<QueueConnection>> connect_to_rabbitmq(const Url& url) {
  auto connection = std::make_unique<RabbitConnection>();
  TRY(connection->open(url));
  return std::unique_ptr<QueueConnection>(std::move(connection));
}

}  // namespace faultline::harness
