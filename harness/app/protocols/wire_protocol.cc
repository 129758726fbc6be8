#include "harness/app/protocols/wire_protocol.h"

#include <re2/re2.h>
#include <utility>
#include "harness/app/protocols/http_reader.h"

namespace faultline::harness {
namespace {

/// The fallback for unknown protocols. A request begins whenever the client resumes sending after
/// the server's turn.
class BurstProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    if (std::exchange(awaits_response_, true)) return {};
    return {{&request_kinds::tcp, std::to_string(bytes.size()) + " bytes", std::string(bytes)}};
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    if (!std::exchange(awaits_response_, false)) return {};
    return {{.text = std::to_string(bytes.size()) + " bytes", .has_changed_data = true}};
  }

 private:
  bool awaits_response_ = false;
};

class HttpProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    for (const HttpMessage& message : requests_.add(bytes)) {
      responses_.expect_response_to(message.method);
      const RequestKind& kind =
          message.is_safe() ? request_kinds::http_read : request_kinds::http_write;
      requests.push_back(
          {&kind, message.method + " " + message.path(),
           message.target == message.path() ? message.body : message.target + " " + message.body});
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    std::vector<WireResponse> responses;
    for (const HttpMessage& message : responses_.add(bytes))
      responses.push_back({"status " + std::to_string(message.status), message.status >= 400,
                           message.is_success()});
    return responses;
  }

 private:
  HttpReader requests_{HttpReader::Direction::requests};
  HttpReader responses_{HttpReader::Direction::responses};
};

}  // namespace

std::unique_ptr<WireProtocol> make_wire_protocol(Protocol protocol) {
  switch (protocol) {
    case Protocol::postgres: return make_postgres_protocol();
    case Protocol::mysql: return make_mysql_protocol();
    case Protocol::redis: return make_redis_protocol();
    case Protocol::amqp: return make_amqp_protocol();
    case Protocol::nats: return make_nats_protocol();
    case Protocol::s3: return make_s3_protocol();
    case Protocol::opensearch: return make_opensearch_protocol();
    case Protocol::mongodb: return make_mongodb_protocol();
    case Protocol::http: return std::make_unique<HttpProtocol>();
    case Protocol::tcp: break;
  }
  return std::make_unique<BurstProtocol>();
}

const RequestKind* kind_of_sql(std::string_view statements) {
  static const std::string start = R"((?is)(?:^|;)(?:[\s(]|/\*.*?\*/|--[^\n]*\n)*)";
  static const RE2 commits(start + R"((?:commit|end)\b)", RE2::Latin1);
  static const RE2 writes(
      start + R"((?:with\b.*\b)?(?:insert|update|delete|merge|replace|copy|call|do)\b)",
      RE2::Latin1);
  static const RE2 reads(start + R"((?:select|with|execute)\b)", RE2::Latin1);

  const re2::StringPiece text(statements.data(), statements.size());
  if (RE2::PartialMatch(text, commits)) return &request_kinds::sql_commit;
  if (RE2::PartialMatch(text, writes)) return &request_kinds::sql_write;
  return RE2::PartialMatch(text, reads) ? &request_kinds::sql_read : nullptr;
}

void MessageBuffer::add(std::string_view bytes) {
  bytes_.erase(0, std::exchange(read_, 0));
  if (bytes_.size() + bytes.size() > wire_message_bytes_max) give_up();
  if (!has_given_up_) bytes_ += bytes;
}

std::string_view MessageBuffer::take(std::size_t count) {
  const std::string_view taken = unread().substr(0, count);
  read_ += taken.size();
  return taken;
}

void MessageBuffer::give_up() {
  has_given_up_ = true;
  read_ = bytes_.size();
}

}  // namespace faultline::harness
