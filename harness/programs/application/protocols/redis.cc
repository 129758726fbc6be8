// Parses versions 2 and 3 of the Redis protocol (see "Redis serialization protocol specification").
#include <re2/re2.h>
#include <optional>
#include "base/text.h"
#include "harness/programs/application/protocols/wire_protocol.h"

namespace faultline::harness {
namespace {

class RedisProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    from_client_.add(bytes);
    while (const std::optional<std::vector<std::string_view>> words = next_value(from_client_)) {
      WireRequest& request = requests.emplace_back();
      if (words->empty()) continue;

      request.text = in_capitals(words->front());
      request.kind = kind_of(request.text);
      for (const std::string_view word : std::span(*words).subspan(1)) {
        if (request.kind != nullptr) request.text += " " + std::string(word);
      }
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    from_server_.add(bytes);
    while (!from_server_.unread().empty()) {
      const char type = from_server_.unread().front();
      const std::optional<std::vector<std::string_view>> words = next_value(from_server_);
      if (!words) break;

      const bool is_error = type == '-' || type == '!';
      const std::string text(words->empty() ? "" : words->front());
      const bool is_queued = type == '+' && text == "QUEUED";
      // A push message ('>') is not a response to any request.
      if (type != '>')
        responses.push_back({text, is_error, !is_error && !words->empty(), is_queued});
    }
    return responses;
  }

 private:
  static const RequestKind* kind_of(const std::string& command) {
    static const RE2 session_commands(
        "AUTH|HELLO|SELECT|PING|CLIENT|COMMAND|CONFIG|INFO|MULTI|(UN)?WATCH|QUIT");
    static const RE2 reads(
        "H?M?GET|HGETALL|H?EXISTS|SM?ISMEMBER|SMEMBERS|.*RANGE|.*LEN|.CARD|ZSCORE|.?SCAN|H?KEYS|P?"
        "TTL|TYPE");
    if (RE2::FullMatch(command, session_commands)) return nullptr;
    return RE2::FullMatch(command, reads) ? &request_kinds::redis_read
                                          : &request_kinds::redis_write;
  }

  /// Returns all strings in the next value at any nesting depth, or nothing if the value is
  /// incomplete.
  static std::optional<std::vector<std::string_view>> next_value(MessageBuffer& buffer) {
    constexpr std::string_view line_end = "\r\n";
    std::vector<std::string_view> words;
    std::string_view rest = buffer.unread();
    for (std::size_t missing = 1; missing > 0; --missing) {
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
        missing += type == '%' ? 2 * size : size;
      } else if (!is_one_of("$=!")) {
        words.push_back(line);
      } else if (line != "-1") {
        if (rest.size() < size + line_end.size()) return std::nullopt;
        words.push_back(rest.substr(0, size));
        rest.remove_prefix(size + line_end.size());
      }
    }

    buffer.take(buffer.unread().size() - rest.size());
    return words;
  }

  MessageBuffer from_client_;
  MessageBuffer from_server_;
};

}  // namespace

std::unique_ptr<WireProtocol> make_redis_protocol() { return std::make_unique<RedisProtocol>(); }

}  // namespace faultline::harness
