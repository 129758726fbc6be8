#include "app/servers/redis/traffic.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "app/servers/redis/redis.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

bool asks_for_messages(const WireRequest& request) {
  return request.blocks || request.kind == &request_kinds::delivery;
}

CountedRequest counted_command(const WireRequest& request) {
  using enum CountedRequest::Kind;
  static const RE2 has_no_key_first("EVAL.*|FCALL.*|SCRIPT|FUNCTION|XGROUP|XINFO|SCAN|KEYS");
  const std::string& name = request.parts[0];
  CountedRequest counted{.kind = request.kind == &redis_read ? query : write,
                         .channel = request.parts[1],
                         .statement = shape_of(name + " " + request.parts[1], false),
                         .content = fmt::format("{}", fmt::join(request.parts, " "))};
  if (request.kind == &request_kinds::publish || name.ends_with("PUBLISH")) counted.kind = message;
  if (RE2::FullMatch(name, has_no_key_first)) {
    counted.variant = std::exchange(counted.channel, {});
    counted.statement = name;
  } else if (counted.kind != message) {
    counted.is_key = true;
    counted.variant = std::exchange(counted.statement, name + " " + masked_key(counted.channel));
  }
  return counted;
}

void count_redis_result(const WireRequest& request, char type, std::span<const RedisWord> words,
                        TrafficCounter& counter) {
  const bool is_error = (type == '-' || type == '!') && !words.empty();
  const std::string_view error = is_error ? words.front().text : "";
  // A client reacts to NOSCRIPT by sending its script. After BUSYGROUP it has the group it wants.
  if (request.parts.size() < 2 || error.starts_with("NOSCRIPT") || error.starts_with("BUSYGROUP"))
    return;

  if (!asks_for_messages(request)) {
    if (request.kind != nullptr && request.kind != &request_kinds::ack)
      counter.add(counted_command(request), error, !words.empty());
    return;
  }
  if (is_error || words.empty()) return;
  for (const QueueEvent& event : RedisQueues::read_reply(request.parts, words))
    counter.add_received(event.name, event.name);
  // A pop from a sorted set is no delivery, but it wakes the workers of a queue of scripts.
  if (const std::string key(words.front().text); request.kind == nullptr)
    counter.add_received(key, key);
}

}  // namespace

void RedisTraffic::add_command(std::span<const RedisWord> words, const RequestKind* kind,
                               TrafficCounter& counter) {
  WireRequest request{.kind = kind, .parts = {in_capitals(words.front().text)}};
  for (const RedisWord& word : words.subspan(1)) request.parts.emplace_back(word.text);
  if (const std::string& name = request.parts.front(); name.ends_with("SUBSCRIBE")) {
    for (const std::string& channel : std::span(request.parts).subspan(1)) {
      if (!name.ends_with("UNSUBSCRIBE")) counter.add_subscription(channel, Reception::listening);
    }
    return;
  }

  RedisQueues().read_request(request);
  for (const QueueEvent& event : request.events) {
    if (event.kind == QueueEvent::Kind::subscribed && asks_for_messages(request))
      counter.add_subscription(event.name);
  }
  unanswered_.push_back(std::move(request));
}

void RedisTraffic::add_reply(std::string_view bytes, TrafficCounter& counter) {
  if (unanswered_.empty()) return;
  std::vector<WireRequest> answered{std::move(unanswered_.front())};
  unanswered_.pop_front();
  if (bytes.starts_with("+QUEUED")) return in_transaction_.push_back(answered.front());

  const std::string name = answered.front().parts.front();
  if (name == "MULTI") in_transaction_.clear();
  if (name == "EXEC") {
    answered = std::exchange(in_transaction_, {});
    bytes.remove_prefix(bytes.find('\n') + 1);
  }
  for (const WireRequest& request : answered) {
    const std::optional<RedisValue> result = redis_value_in(bytes);
    if (!result) return;
    count_redis_result(request, bytes.front(), result->words, counter);
    bytes.remove_prefix(result->bytes);
  }
}

void RedisTraffic::add_pushed(std::span<const RedisWord> words, TrafficCounter& counter) {
  // The pattern, if there is one, precedes the channel and the message.
  if (words.size() > 2 && words.front().text.ends_with("message"))
    counter.add_received(std::string(words[words.size() - 2].text), std::string(words[1].text));
}

}  // namespace faultline::harness
