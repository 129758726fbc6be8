// The part of `faultline NAME-client` that is the same for all queue servers.
#include "app/model/queue_client.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "app/model/server_kind.h"
#include "app/queues/connection.h"
#include "app/queues/queue_rules.h"
#include "base/endian.h"
#include "base/json/fields.h"
#include "base/text.h"

namespace faultline::harness {

static void list_fields(const JsonFields& field, QueueMessage& it) {
  field("body", it.body)("headers", it.headers)("recorded", it.recorded);
}

static void list_fields(const JsonFields& field, QueueRequest& it) {
  field("action", it.action)("name", it.name)("style", it.style)("database", it.database);
  field("field", it.field)("messages", it.messages);
}

static void list_fields(const JsonFields& field, QueueReply& it) {
  field("error", it.error)("outcomes", it.outcomes)("tags", it.tags)("count", it.count);
  field("bodies", it.bodies);
}

namespace {

constexpr std::size_t length_bytes = 4;

std::string frame_of(const nlohmann::ordered_json& message) {
  std::string frame(length_bytes, '\0');
  nlohmann::ordered_json::to_cbor(message, frame);
  store_be(reinterpret_cast<std::uint8_t*>(frame.data()),
           static_cast<std::uint32_t>(frame.size() - length_bytes));
  return frame;
}

template <class Message>
std::optional<Message> take_message(std::string& bytes) {
  if (bytes.size() < length_bytes) return std::nullopt;
  const auto length = load_be<std::uint32_t>(reinterpret_cast<const std::uint8_t*>(bytes.data()));
  if (bytes.size() < length_bytes + length) return std::nullopt;

  auto message = from_json_value<Message>(
      nlohmann::ordered_json::from_cbor(std::string_view(bytes).substr(length_bytes, length)));
  bytes.erase(0, length_bytes + length);
  return message;
}

Result<std::unique_ptr<QueueConnection>> connect_to(const std::string& text) {
  const std::optional<Url> url = parse_url(text);
  const ServerKind* kind = url ? kind_speaking(url->scheme) : nullptr;
  if (kind == nullptr || kind->queues == nullptr)
    return queue_error("expected the URL of a queue server");
  return kind->queues->connect(*url);
}

class RequestServer {
 public:
  explicit RequestServer(const std::string& url) : url_(url) {}

  QueueReply reply_to(const QueueRequest& request) {
    QueueReply reply;
    reply.outcomes.resize(request.messages.size(), QueueReply::Outcome::refused);
    reply.tags.resize(request.messages.size());
    if (const Result<> done = carry_out(request, reply); !done) {
      reply.error = done.error().detail;
      connection_.reset();
    }
    return reply;
  }

 private:
  Result<> carry_out(const QueueRequest& request, QueueReply& reply) {
    if (connection_ == nullptr) connection_ = TRY(connect_to(url_));
    switch (request.action) {
      case QueueRequest::Action::publish: return connection_->publish(request, reply);
      case QueueRequest::Action::create: return connection_->create(request.name);
      case QueueRequest::Action::count: reply.count = TRY(connection_->count(request)); break;
      case QueueRequest::Action::read: reply.bodies = TRY(connection_->read(request)); break;
    }
    return {};
  }

  const std::string& url_;
  std::unique_ptr<QueueConnection> connection_;
};

Result<> serve_requests(const std::string& url) {
  const sockaddr_in address{AF_INET, htons(queue_client_port), {htonl(INADDR_LOOPBACK)}, {}};
  const int harness = ::socket(AF_INET, SOCK_STREAM, 0);
  if (::connect(harness, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return queue_error("without a statement, this command works only inside a run");

  RequestServer server(url);
  std::string received;
  std::array<char, 64 << 10> buffer{};
  while (true) {
    const ssize_t count = ::read(harness, buffer.data(), buffer.size());
    if (count <= 0) return {};
    received.append(buffer.data(), static_cast<std::size_t>(count));

    while (const std::optional<QueueRequest> request = take_message<QueueRequest>(received)) {
      const std::string reply = frame_of(to_json_value(server.reply_to(*request)));
      for (std::string_view rest = reply; !rest.empty();) {
        const ssize_t written = ::write(harness, rest.data(), rest.size());
        if (written <= 0) return {};
        rest.remove_prefix(static_cast<std::size_t>(written));
      }
    }
  }
}

Result<> run_statement(const std::string& url, std::string_view statement) {
  std::vector<std::string> words;
  for (const std::string_view word : list_items(statement, " ")) {
    if (!word.empty()) words.emplace_back(word);
  }
  if (words.empty()) return serve_requests(url);
  return TRY(connect_to(url))->run(words);
}

}  // namespace

std::string encode(const QueueRequest& request) { return frame_of(to_json_value(request)); }

std::optional<QueueReply> take_queue_reply(std::string& bytes) {
  return take_message<QueueReply>(bytes);
}

std::optional<int> run_client_command(std::string_view command, const std::string& server,
                                      const std::string& statement) {
  // The presets name a variable, because `ps` would show the password of a URL.
  const char* const named = std::getenv(server.c_str());
  const std::string url = named != nullptr ? named : server;
  for (const ServerKind* kind : server_kinds()) {
    if (kind->run_client != nullptr && command == std::string(kind->name) + "-client")
      return kind->run_client(url, statement);
  }
  if (command != queue_client_command) return std::nullopt;

  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));
  const Result<> done = run_statement(url, statement);
  if (!done) fmt::print(stderr, "{}\n", done.error().detail);
  return done ? 0 : 1;
}

}  // namespace faultline::harness
