// The lists and streams of Redis, through hiredis.
#include <hiredis/hiredis.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "app/servers/redis/redis.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

using RedisCommand = std::vector<std::string>;
using RedisReply = std::unique_ptr<redisReply, decltype(&freeReplyObject)>;

std::string text_of(const redisReply* reply) {
  return reply->type == REDIS_REPLY_INTEGER ? std::to_string(reply->integer)
                                            : std::string(std::string_view(reply->str, reply->len));
}

std::span<redisReply* const> items_of(const redisReply* reply) {
  return {reply->element, reply->elements};
}

/// Reads an array of names and values.
nlohmann::ordered_json fields_of(const redisReply* reply) {
  nlohmann::ordered_json fields = nlohmann::ordered_json::object();
  for (std::size_t index = 0; index + 1 < reply->elements; index += 2)
    fields[text_of(reply->element[index])] = text_of(reply->element[index + 1]);
  return fields;
}

/// The members of a JSON object become the fields of an entry. Any other text is the field "value".
RedisCommand command_for(const QueueRequest& request, const std::string& body) {
  // A message goes to the end of a list that the program does not pop from.
  if (request.style != QueueStyle::stream)
    return {request.style == QueueStyle::list_head ? "RPUSH" : "LPUSH", request.name, body};

  const auto json = nlohmann::ordered_json::parse(body, nullptr, false);
  if (!json.is_object() || json.empty()) return {"XADD", request.name, "*", "value", body};
  RedisCommand command{"XADD", request.name, "*"};
  for (const auto& [name, value] : json.items())
    command.insert(command.end(),
                   {name, value.is_string() ? value.get<std::string>() : value.dump()});
  return command;
}

class RedisConnection final : public QueueConnection {
 public:
  Result<> open(const Url& url) {
    context_.reset(redisConnect(url.address.host.c_str(), url.address.port));
    if (context_->err != 0) return queue_error(context_->errstr);
    own_database_ = integer_value<int>(url.target.substr(1)).value_or(0);
    if (!url.password.empty()) TRY(ask({"AUTH", url.password.reveal()}));
    return {};
  }

  // One transaction makes the records arrive together, as a burst should.
  Result<> publish(const QueueRequest& request, QueueReply& reply) override {
    TRY(select(request));
    std::vector<std::size_t> message_of_command;
    append({"MULTI"});
    for (std::size_t index = 0; index < request.messages.size(); ++index) {
      const QueueMessage& message = request.messages[index];
      for (const RedisCommand& command :
           message.recorded.empty() ? std::vector<RedisCommand>{command_for(request, message.body)}
                                    : message.recorded) {
        append(command);
        message_of_command.push_back(index);
      }
    }
    for (std::size_t count = 0; count <= message_of_command.size(); ++count) TRY(next_reply());

    std::ranges::fill(reply.outcomes, QueueReply::Outcome::unknown);
    const RedisReply results = TRY(ask({"EXEC"}));

    // A record of which any command has succeeded must not be sent again.
    std::ranges::fill(reply.outcomes, QueueReply::Outcome::refused);
    for (std::size_t command = 0; command < results->elements; ++command) {
      const redisReply* result = results->element[command];
      const std::size_t index = message_of_command[command];
      if (result->type == REDIS_REPLY_STRING && request.style == QueueStyle::stream)
        reply.tags[index] = request.name + " " + text_of(result);
      if (result->type == REDIS_REPLY_ERROR) {
        reply.error = text_of(result);
      } else {
        reply.outcomes[index] = QueueReply::Outcome::stored;
      }
    }
    return {};
  }

  // The first write creates a key.
  Result<> create(const std::string&) override { return {}; }

  Result<std::int64_t> count(const QueueRequest& request) override {
    if (!request.field.empty()) {
      TRY(select(request));
      return std::int64_t{TRY(ask({"HEXISTS", request.name, request.field}))->integer};
    }
    if (TRY(type_of(request)) != "stream")
      return std::int64_t{TRY(ask({"LLEN", request.name}))->integer};

    const RedisReply groups = TRY(ask({"XINFO", "GROUPS", request.name}));
    if (groups->elements == 0) return std::int64_t{-1};
    std::int64_t left = 0;
    for (const redisReply* group : items_of(groups.get())) {
      const nlohmann::ordered_json fields = fields_of(group);
      const std::string after_last = "(" + fields.value("last-delivered-id", "0");
      left += integer_value<std::int64_t>(fields.value("pending", "")).value_or(0);
      left += static_cast<std::int64_t>(
          TRY(ask({"XRANGE", request.name, after_last, "+", "COUNT", "1"}))->elements);
    }
    return left;
  }

  Result<std::vector<std::string>> read(const QueueRequest& request) override {
    const bool is_stream = TRY(type_of(request)) == "stream";
    const RedisReply items = TRY(ask(is_stream ? RedisCommand{"XRANGE", request.name, "-", "+"}
                                               : RedisCommand{"LRANGE", request.name, "0", "-1"}));
    std::vector<std::string> bodies;
    for (const redisReply* item : items_of(items.get())) {
      bodies.push_back(is_stream
                           ? fields_of(item->element[1])
                                 .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)
                           : text_of(item));
    }
    if (request.style == QueueStyle::list_head) std::ranges::reverse(bodies);
    return bodies;
  }

  Result<> run(std::span<const std::string> words) override {
    TRY(select({}));
    TRY(ask({words.begin(), words.end()}));
    return {};
  }

 private:
  void append(const RedisCommand& command) {
    std::vector<const char*> words;
    std::vector<std::size_t> sizes;
    for (const std::string& word : command) {
      words.push_back(word.data());
      sizes.push_back(word.size());
    }
    redisAppendCommandArgv(context_.get(), static_cast<int>(words.size()), words.data(),
                           sizes.data());
  }

  Result<RedisReply> next_reply() {
    void* raw = nullptr;
    if (redisGetReply(context_.get(), &raw) != REDIS_OK) return queue_error(context_->errstr);
    RedisReply reply(static_cast<redisReply*>(raw), freeReplyObject);
    if (reply->type == REDIS_REPLY_ERROR) return queue_error(text_of(reply.get()));
    return reply;
  }

  Result<RedisReply> ask(const RedisCommand& command) {
    append(command);
    return next_reply();
  }

  Result<> select(const QueueRequest& request) {
    const int wanted = request.database < 0 ? own_database_ : request.database;
    if (std::exchange(database_, wanted) != wanted) TRY(ask({"SELECT", std::to_string(wanted)}));
    return {};
  }

  Result<std::string> type_of(const QueueRequest& request) {
    TRY(select(request));
    std::string type = text_of(TRY(ask({"TYPE", request.name})).get());
    if (type == "none" || type == "list" || type == "stream") return type;
    return queue_error("the key is a " + type +
                       ", and no list or stream. Name a command that reads it, such as "
                       "'redis:HGETALL KEY'");
  }

  std::unique_ptr<redisContext, decltype(&redisFree)> context_{nullptr, redisFree};
  int own_database_ = 0;
  int database_ = 0;
};

}  // namespace

Result<std::unique_ptr<QueueConnection>> connect_to_redis(const Url& url) {
  auto connection = std::make_unique<RedisConnection>();
  TRY(connection->open(url));
  return std::unique_ptr<QueueConnection>(std::move(connection));
}

}  // namespace faultline::harness
