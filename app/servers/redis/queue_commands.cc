#include "app/servers/redis/queue_commands.h"

#include <re2/re2.h>

#include <algorithm>
#include <cstdlib>

#include "app/trace/request_rows.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

using Kind = QueueEvent::Kind;
using Command = std::vector<std::string>;

bool is_among(const Command& command, std::initializer_list<std::string_view> names) {
  return std::ranges::count(names, command.front()) > 0;
}
bool is_pop(const Command& command) {
  return is_among(command, {"LPOP", "RPOP", "BLPOP", "BRPOP", "LMPOP", "BLMPOP"});
}
bool is_move(const Command& command) {
  return is_among(command, {"LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH"}) && command.size() > 2;
}
bool is_stream_read(const Command& command) { return is_among(command, {"XREAD", "XREADGROUP"}); }
bool is_script(const Command& command) { return is_among(command, {"EVAL", "EVALSHA", "FCALL"}); }

/// Returns the words after the option `name`, or nothing if the command does not have it.
std::optional<std::span<const std::string>> after_option(const Command& command,
                                                         std::string_view name) {
  const auto found = std::ranges::find(command, name, in_capitals);
  if (found == command.end()) return std::nullopt;
  return std::span(found + 1, command.end());
}

/// Returns the keys of a command that states their number at `index`.
std::span<const std::string> counted_keys(const Command& command, std::size_t index) {
  if (command.size() <= index) return {};
  const std::span<const std::string> rest = std::span(command).subspan(index + 1);
  return rest.first(std::min(rest.size(), integer_value<std::size_t>(command[index]).value_or(0)));
}

Duration blocking_time(const std::string& number, Duration unit) {
  constexpr double count_max = 1e9;
  const double count = std::strtod(number.c_str(), nullptr);
  return count > 0 && count < count_max ? std::chrono::round<Duration>(count * unit) : Duration{};
}

void add_subscriptions(WireRequest& request, std::span<const std::string> keys, QueueEvent model) {
  for (const std::string& key : keys) {
    model.name = key;
    request.events.push_back(model);
  }
}

void read_list_request(WireRequest& request) {
  const Command& command = request.parts;
  const std::string& name = command.front();
  request.kind = &request_kinds::delivery;
  request.blocks = name.front() == 'B';

  std::span<const std::string> keys = std::span(command).subspan(1, 1);
  bool is_head = name.ends_with("LPOP");
  if (name == "BLPOP" || name == "BRPOP") keys = std::span(command).subspan(1, command.size() - 2);
  if (name.ends_with("LMOVE")) is_head = command.size() > 3 && in_capitals(command[3]) == "LEFT";
  if (name.ends_with("LMPOP")) {
    keys = counted_keys(command, request.blocks ? 2 : 1);
    is_head = after_option(command, "LEFT").has_value();
  }

  const std::string& timeout = name == "BLMPOP" ? command[1] : command.back();
  add_subscriptions(request, keys,
                    {.kind = Kind::subscribed,
                     .verb = name,
                     .style = is_head ? QueueStyle::list_head : QueueStyle::list_tail,
                     .needs_no_ack = is_pop(command),
                     .timeout = request.blocks ? blocking_time(timeout, 1s) : Duration{},
                     .owner = is_move(command) ? command[2] : ""});
}

void read_stream_request(WireRequest& request) {
  const Command& command = request.parts;
  const auto block = after_option(command, "BLOCK");
  const auto streams = after_option(command, "STREAMS").value_or(std::span<const std::string>());
  request.kind = &request_kinds::delivery;
  request.blocks = block && !block->empty();
  // A read of the pending entries is another part of the program than a wait for new ones.
  if (!streams.empty())
    request.shape = shape_of(command.front() + " " + streams.front(), false) +
                    (command.back() == ">" ? " >" : "");

  const bool needs_no_ack = after_option(command, "NOACK").has_value();
  const bool has_consumer = command.front() == "XREADGROUP" && command.size() > 3;
  add_subscriptions(request, streams.first(streams.size() / 2),
                    {.kind = Kind::subscribed,
                     .verb = command.front() + (needs_no_ack ? " NOACK" : ""),
                     .style = QueueStyle::stream,
                     .needs_no_ack = needs_no_ack,
                     .begins_at_end = command.back() == "$",
                     .timeout = request.blocks ? blocking_time(block->front(), 1ms) : Duration{},
                     .owner = has_consumer ? command[2] + " " + command[3] : ""});
}

/// Returns what the command deletes if it succeeds.
std::vector<QueueEvent> deletions_in(const Command& command) {
  using enum Deletion::Scope;
  const std::string& name = command.front();
  const auto word = [&](std::size_t index) { return index < command.size() ? command[index] : ""; };
  const auto number = [&](std::size_t index) {
    return integer_value<std::int64_t>(word(index)).value_or(0);
  };
  const std::string key = word(1);
  std::vector<QueueEvent> events;
  const auto add = [&](const std::string& queue, Deletion deletion = {}) -> QueueEvent& {
    return events.emplace_back(
        QueueEvent{.kind = Kind::deleted, .name = queue, .verb = name, .deletion = deletion});
  };

  if (is_among(command, {"FLUSHDB", "FLUSHALL"})) add("");
  for (std::size_t index = 1; index < command.size(); ++index) {
    if (is_among(command, {"DEL", "UNLINK"}) && !word(index).empty()) add(word(index));
    if (is_among(command, {"XDEL", "XDELEX", "XACKDEL"}) && index > 1)
      add(key, {named}).tag = key + " " + word(index);
  }
  if (name == "LREM") add(key, {named}).body = word(3);
  if (name == "LTRIM") add(key, {outside, number(2), number(3)});
  if (name == "XGROUP" && in_capitals(key) == "DELCONSUMER") {
    QueueEvent& event = add(word(2), {held});
    event.verb += " DELCONSUMER";
    event.owner = word(3) + " " + word(4);
  }
  if (name != "XTRIM" && name != "XADD") return events;

  const std::size_t limit = word(3) == "=" || word(3) == "~" ? 4 : 3;
  if (in_capitals(word(2)) == "MINID") add(key, {earlier}).tag = key + " " + word(limit);
  if (in_capitals(word(2)) == "MAXLEN")
    add(key, number(limit) > 0 ? Deletion{outside, -number(limit), -1} : Deletion());
  return events;
}

/// Requires: the command has a key.
void read_command(WireRequest& request) {
  const Command& command = request.parts;
  const std::string& name = command.front();
  const std::string& key = command[1];
  const auto acknowledge_from = [&](std::size_t first) {
    for (std::size_t index = first; index < command.size(); ++index)
      request.events.push_back({Kind::acknowledged, key, name, key + " " + command[index]});
  };

  if (is_pop(command) || is_move(command)) return read_list_request(request);
  if (is_stream_read(command)) return read_stream_request(request);
  if (is_among(command, {"XCLAIM", "XAUTOCLAIM"})) {
    request.kind = &request_kinds::delivery;
    request.events.push_back({.kind = Kind::configured, .reclaims = true});
  }
  if (is_script(command))
    add_subscriptions(request, counted_keys(command, 2),
                      {.kind = Kind::subscribed, .verb = name, .style = QueueStyle::script});
  // After LRANGE in the same transaction, this pops a batch.
  if (name == "LTRIM" && command.back() == "-1")
    request.events.push_back({.kind = Kind::subscribed,
                              .name = key,
                              .verb = name,
                              .style = QueueStyle::list_head,
                              .needs_no_ack = true});
  // Queues that are made of scripts wait on a sorted set.
  if (is_among(command, {"BZPOPMIN", "BZPOPMAX"})) {
    request.kind = nullptr;
    request.blocks = true;
    request.events.push_back({.kind = Kind::subscribed,
                              .name = key,
                              .verb = name,
                              .style = QueueStyle::script,
                              .timeout = blocking_time(command.back(), 1s)});
  }

  if (is_among(command, {"XACK", "LREM"})) {
    request.kind = &request_kinds::ack;
    acknowledge_from(3);
  }
  if (is_among(command, {"XDEL", "HDEL"})) acknowledge_from(2);
  if (is_among(command, {"DEL", "UNLINK"}))
    request.events.push_back(
        {.kind = Kind::acknowledged, .name = key, .verb = name, .is_cumulative = true});
  if (name == "HSET" && command.size() == 4)
    request.events.push_back({Kind::parked, key, name, key + " " + command[2], command[3]});
  if (name == "XGROUP" && command.size() > 4 && in_capitals(key) == "SETID")
    request.events.push_back(
        {.kind = Kind::configured, .name = command[2], .begins_at_end = command[4] == "$"});

  if (!is_among(command, {"XADD", "LPUSH", "RPUSH"})) return;
  request.kind = &request_kinds::publish;
  const QueueStyle end = name == "LPUSH" ? QueueStyle::list_head : QueueStyle::list_tail;
  request.events.push_back({.kind = Kind::published,
                            .name = key,
                            .verb = name,
                            .body = name == "XADD" ? request.text : command.back(),
                            .style = name == "XADD" ? QueueStyle::stream : end});
}

/// An entry is an id, followed by an array of its fields. A reply to XREAD names each stream before
/// its entries.
std::vector<QueueEvent> entries_in(const Command& command, std::span<const RedisWord> reply) {
  static const RE2 entry_id(R"(\d+-\d+)");
  QueueEvent model{Kind::delivered, command[1], command.front()};
  if (after_option(command, "NOACK")) model = {Kind::taken, "", "XREADGROUP NOACK"};
  if (command.front() == "XREAD") model.kind = Kind::read;
  // XREADGROUP, XCLAIM and XAUTOCLAIM have the group and the consumer at the same place.
  if (model.kind == Kind::delivered && command.size() > 3)
    model.owner = command[2] + " " + command[3];

  std::vector<QueueEvent> events;
  for (std::size_t index = 0; index < reply.size();) {
    const RedisWord& word = reply[index++];
    if (!RE2::FullMatch(std::string(word.text), entry_id)) {
      if (is_stream_read(command)) model.name = word.text;
      continue;
    }

    QueueEvent event = model;
    event.tag = event.name + " " + std::string(word.text);
    for (; index < reply.size() && reply[index].depth == word.depth + 1; ++index)
      event.body += std::string(reply[index].text) + " ";
    if (!event.body.empty()) events.push_back(std::move(event));
  }
  return events;
}

}  // namespace

void RedisQueues::read_request(WireRequest& request) {
  const Command& command = request.parts;
  const std::string name = command.front();
  if (name == "SELECT") database_ = integer_value<int>(command.back()).value_or(0);
  if (command.size() > 1) read_command(request);
  std::ranges::move(deletions_in(command), std::back_inserter(request.events));
  for (QueueEvent& event : request.events) event.database = name == "FLUSHALL" ? -1 : database_;

  if (in_transaction_) std::ranges::move(request.events, std::back_inserter(*in_transaction_));
  if (in_transaction_) request.events.clear();
  if (name == "EXEC" && in_transaction_) {
    request.events = *std::move(in_transaction_);
    const auto pop = std::ranges::find(request.events, true, &QueueEvent::needs_no_ack);
    if (pop != request.events.end()) request.parts = {"EXEC", pop->name, pop->verb};
  }
  if (name == "EXEC" && in_transaction_) request.text += " (" + queued_names_ + ")";
  if (in_transaction_) queued_names_ += (queued_names_.empty() ? "" : ", ") + name;
  if (name == "MULTI") queued_names_.clear();
  if (name == "EXEC" || name == "DISCARD") in_transaction_.reset();
  if (name == "MULTI") in_transaction_.emplace();
}

std::vector<QueueEvent> RedisQueues::read_reply(const Command& command,
                                                std::span<const RedisWord> reply) {
  if (command.size() < 2 || reply.empty()) return {};
  const std::string& name = command.front();
  if (is_stream_read(command) || is_among(command, {"XCLAIM", "XAUTOCLAIM"}))
    return entries_in(command, reply);

  if (is_move(command)) {
    const std::string body(reply.front().text);
    QueueEvent event{Kind::delivered, command[1], name, command[2] + " " + body, body, command[2]};
    event.owner = command[2];
    return {event};
  }

  std::vector<QueueEvent> events;
  if (is_script(command)) {
    events.push_back({.kind = Kind::read, .verb = name, .style = QueueStyle::script});
    for (const RedisWord& word : reply) events.back().body += std::string(word.text) + " ";
  }
  // See read_request(). The results of the other commands match no message.
  if (name == "EXEC" && command.size() == 3) {
    for (const RedisWord& word : reply)
      events.push_back({Kind::taken, command[1], command[2], "", std::string(word.text)});
  }
  if (is_pop(command)) {
    const bool names_key = name != "LPOP" && name != "RPOP";
    const std::string key = names_key ? std::string(reply.front().text) : command[1];
    for (const RedisWord& word : reply.subspan(names_key ? 1 : 0))
      events.push_back({Kind::taken, key, name, "", std::string(word.text)});
  }
  return events;
}

}  // namespace faultline::harness
