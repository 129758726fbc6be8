// Parses versions 2 and 3 of the Redis protocol (see "Redis serialization protocol specification").
#include <fmt/format.h>
#include <re2/re2.h>
#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include "app/servers/redis/queue_commands.h"
#include "app/servers/redis/redis.h"
#include "app/servers/redis/traffic.h"
#include "base/random.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

class RedisProtocol final : public WireProtocol {
 public:
  explicit RedisProtocol(bool has_queues) {
    if (has_queues) queues_.emplace();
  }

  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    if (std::exchange(is_new_, false)) uses_tls_ = begins_tls(bytes);
    from_client_.add(bytes);
    while (const std::optional<std::vector<RedisWord>> words = next_value(from_client_)) {
      WireRequest& request = requests.emplace_back();
      if (!words->empty()) read_command(*words, request);
      if (queues_ && !request.is_one_way) await_reply(request);
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    from_server_.add(bytes);
    while (!from_server_.unread().empty()) {
      const std::string_view unread = from_server_.unread();
      const char type = unread.front();
      const std::optional<std::vector<RedisWord>> words = next_value(from_server_);
      if (!words) break;
      if (type == '>' || is_of_subscription(*words)) {  // No request waits for these.
        if (traffic != nullptr) RedisTraffic::add_pushed(*words, *traffic);
        continue;
      }
      if (traffic != nullptr)
        counted_.add_reply(unread.substr(0, unread.size() - from_server_.unread().size()),
                           *traffic);

      // Clients send CLIENT SETINFO to each server, and expect that those before 7.2 refuse it.
      const std::string text(words->empty() ? "" : words->front().text);
      const bool is_error = (type == '-' || type == '!') && text.find("'SETINFO'") == text.npos;
      const bool is_queued = type == '+' && text == "QUEUED";
      WireResponse& response = responses.emplace_back(
          WireResponse{text, is_error, !is_error && !words->empty(), is_queued});
      if (commands_.empty()) continue;

      const auto [command, deletions] = std::move(commands_.front());
      commands_.pop_front();
      if (!is_error && !is_queued) response.events = RedisQueues::read_reply(command, *words);
      // A transaction that returns what it deletes is a pop. The reply 0 counts deleted items.
      const auto is_taken = [](const QueueEvent& one) {
        return one.kind == QueueEvent::Kind::taken;
      };
      if (response.has_changed_data && (type != ':' || text != "0") &&
          std::ranges::none_of(response.events, is_taken))
        response.events.insert(response.events.end(), deletions.begin(), deletions.end());
      // Workers announce themselves with PUBLISH every few seconds, which stores nothing.
      if (!command.empty() && command.front() == "PUBLISH") response.has_changed_data = false;
    }
    return responses;
  }

  std::string foreign_protocol() const override { return uses_tls_ ? "TLS" : ""; }
  bool counts_requests() const override { return true; }

 private:
  struct SentCommand {
    std::vector<std::string> parts;
    std::vector<QueueEvent> deletions{};  // They count only once the server has replied.
  };

  void await_reply(WireRequest& request) {
    const auto is_deletion = [](const QueueEvent& one) {
      return one.kind == QueueEvent::Kind::deleted;
    };
    commands_.push_back({request.parts});
    std::ranges::copy_if(request.events, std::back_inserter(commands_.back().deletions),
                         is_deletion);
    std::erase_if(request.events, is_deletion);
  }

  /// In version 2, what Pub/Sub sends has the form of any other reply.
  bool is_of_subscription(std::span<const RedisWord> words) const {
    return has_subscribed_ && words.size() > 1 &&
           (words.front().text.ends_with("subscribe") || words.front().text.ends_with("message"));
  }

  void read_command(std::span<const RedisWord> words, WireRequest& request) {
    const std::string name = in_capitals(words.front().text);
    request.text = name;
    request.is_one_way = name.ends_with("SUBSCRIBE");
    has_subscribed_ = has_subscribed_ || request.is_one_way;
    if (!request.is_one_way) request.kind = kind_of(name);
    if (traffic != nullptr) counted_.add_command(words, request.kind, *traffic);
    // The text of a script would hide its keys and arguments.
    for (const RedisWord& word : words.subspan(name == "EVAL" && words.size() > 1 ? 2 : 1)) {
      if (request.kind != nullptr) request.text += " " + std::string(word.text);
    }
    if (name == "EXEC") request.shape = name;
    if (name.starts_with("EVAL") && words.size() > 1)
      request.shape = fmt::format("{} script-{:04x}", name, hash_text(words[1].text) & 0xffff);
    if (!queues_) return;

    request.parts = {name};
    for (const RedisWord& word : words.subspan(1)) request.parts.emplace_back(word.text);
    queues_->read_request(request);
  }

  static const RequestKind* kind_of(const std::string& command) {
    static const RE2 session_commands(
        "AUTH|HELLO|SELECT|PING|CLIENT|COMMAND|CONFIG|INFO|MULTI|(UN)?WATCH|QUIT");
    static const RE2 reads(
        "H?M?GET|HGETALL|H?EXISTS|SM?ISMEMBER|SMEMBERS|.*RANGE|.*LEN|.CARD|ZSCORE|.?SCAN|H?KEYS|P?"
        "TTL|TYPE|XPENDING|XINFO");
    if (RE2::FullMatch(command, session_commands)) return nullptr;
    return RE2::FullMatch(command, reads) ? &redis_read : &redis_write;
  }

  static std::optional<std::vector<RedisWord>> next_value(MessageBuffer& buffer) {
    std::optional<RedisValue> value = redis_value_in(buffer.unread());
    if (!value) return std::nullopt;
    buffer.take(value->bytes);
    return std::move(value->words);
  }

  MessageBuffer from_client_;
  MessageBuffer from_server_;
  bool is_new_ = true;
  bool uses_tls_ = false;
  bool has_subscribed_ = false;
  std::optional<RedisQueues> queues_;
  RedisTraffic counted_;
  std::deque<SentCommand> commands_;  // With queues, those without a reply so far.
};

}  // namespace

std::optional<RedisValue> redis_value_in(std::string_view bytes) {
  constexpr std::string_view line_end = "\r\n";
  std::vector<RedisWord> words;
  std::string_view rest = bytes;
  // The number of values that each open aggregate still lacks.
  for (std::vector<std::size_t> missing{1}; !missing.empty();) {
    if (missing.back() == 0) {
      missing.pop_back();
      continue;
    }
    --missing.back();

    const std::size_t end = rest.find(line_end, 1);
    if (end == std::string_view::npos) return std::nullopt;

    const char type = rest.front();
    const std::string_view line = rest.substr(1, end - 1);
    const std::size_t size = integer_value<std::uint32_t>(line).value_or(0);
    rest.remove_prefix(end + line_end.size());

    const auto is_one_of = [&](std::string_view types) {
      return types.find(type) != std::string_view::npos;
    };
    // Aggregates (*~>%) announce more values, and bulk types ($=!) announce a byte count. All
    // other values fit on their line.
    if (is_one_of("*~>%")) {
      missing.push_back(type == '%' ? 2 * size : size);
    } else if (!is_one_of("$=!")) {
      if (type != '_') words.push_back({line, missing.size()});
    } else if (line != "-1") {
      if (rest.size() < size + line_end.size()) return std::nullopt;
      words.push_back({rest.substr(0, size), missing.size()});
      rest.remove_prefix(size + line_end.size());
    }
  }

  return RedisValue{std::move(words), bytes.size() - rest.size()};
}

std::unique_ptr<WireProtocol> make_redis_protocol(bool has_queues) {
  return std::make_unique<RedisProtocol>(has_queues);
}

}  // namespace faultline::harness
