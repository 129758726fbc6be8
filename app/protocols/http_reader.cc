#include "app/protocols/http_reader.h"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <optional>
#include "base/text.h"
#include "broker/protocol/compression.h"

namespace faultline::harness {

namespace http = boost::beast::http;

struct HttpReader::State {
  static constexpr std::uint32_t header_bytes_max = 64 << 10;
  static constexpr std::uint64_t body_bytes_max = 16 << 20;

  template <bool is_request>
  static HttpMessage message_of(const http::message<is_request, http::string_body>& parsed) {
    HttpMessage message{.body = parsed.body(), .keeps_alive = parsed.keep_alive()};
    for (const auto& field : parsed)
      message.headers[in_lower_case(field.name_string())] = std::string(field.value());
    if constexpr (is_request) {
      message.method = std::string(parsed.method_string());
      message.target = std::string(parsed.target());
    } else {
      message.status = parsed.result_int();
    }
    return message;
  }

  template <class Parser>
  std::vector<HttpMessage> read(std::optional<Parser>& parser) {
    std::vector<HttpMessage> messages;
    while (!unread.empty() && !has_failed) {
      if (!parser) {
        parser.emplace();
        parser->eager(true);
        parser->header_limit(header_bytes_max);
        parser->body_limit(body_bytes_max);
        parser->skip(skips_body);
      }

      boost::beast::error_code error;
      unread.erase(0, parser->put(boost::asio::const_buffer(unread.data(), unread.size()), error));
      const bool needs_more = error == http::error::need_more;
      has_failed = (error && !needs_more) || unread.size() > body_bytes_max;

      const bool lasts_until_close = parser->is_header_done() && parser->need_eof();
      if (parser->is_done() || lasts_until_close) {
        HttpMessage message = message_of(parser->get());
        if (message.status / 100 != 1) messages.push_back(std::move(message));
        parser.reset();
      }
      if (needs_more) break;
    }
    return messages;
  }

  Direction direction = Direction::requests;
  std::string unread;
  std::optional<http::request_parser<http::string_body>> request_reader;
  std::optional<http::response_parser<http::string_body>> response_reader;
  bool skips_body = false;
  bool has_failed = false;
};

HttpReader::HttpReader(Direction direction) : state_(std::make_unique<State>()) {
  state_->direction = direction;
}
HttpReader::~HttpReader() = default;

std::vector<HttpMessage> HttpReader::add(std::string_view bytes) {
  if (state_->has_failed) return {};
  state_->unread += bytes;
  return state_->direction == Direction::requests ? state_->read(state_->request_reader)
                                                  : state_->read(state_->response_reader);
}

void HttpReader::expect_response_to(std::string_view method) {
  state_->skips_body = method == "HEAD";
}
bool HttpReader::has_failed() const { return state_->has_failed; }
bool HttpReader::has_partial_message() const {
  return !state_->has_failed && (state_->request_reader || state_->response_reader);
}

bool HttpReader::awaits_body() const {
  const auto& parser = state_->request_reader;
  return !state_->has_failed && parser && parser->is_header_done() && parser->content_length();
}

bool HttpReader::awaits_continue() const {
  return state_->request_reader && state_->request_reader->get().count(http::field::expect) > 0;
}

std::string plain_body(const HttpMessage& message) {
  std::string body = message.body;
  // Each chunk has its size in hexadecimal, an optional signature, and its bytes.
  if (message.headers.contains("x-amz-decoded-content-length")) {
    body.clear();
    std::string_view rest = message.body;
    for (std::size_t end = rest.find("\r\n"); end != rest.npos; end = rest.find("\r\n")) {
      const std::size_t size =
          integer_value<std::uint32_t>(rest.substr(0, rest.find_first_of(";\r")), 16).value_or(0);
      body += rest.substr(end + 2, size);
      rest.remove_prefix(std::min(end + size + 4, rest.size()));
    }
  }
  if (!body.starts_with("\x1f\x8b")) return body;

  constexpr std::size_t plain_bytes_max = 16 << 20;
  const Result<Slice> plain =
      protocol::decompress(protocol::Codec::gzip, as_bytes(body), plain_bytes_max);
  return plain ? std::string(as_text(*plain)) : body;
}

std::string http_bytes(const HttpMessage& message) {
  std::map<std::string, std::string> headers = message.headers;
  const bool is_json = message.body.starts_with('{') || message.body.starts_with('[');
  headers.emplace("content-type", is_json ? "application/json" : "text/plain");
  headers["content-length"] = std::to_string(message.body.size());
  headers["connection"] = message.keeps_alive ? "keep-alive" : "close";

  std::string text = message.method + " " + message.target + " HTTP/1.1";
  if (message.status != 0)
    text = "HTTP/1.1 " + std::to_string(message.status) + " " +
           std::string(obsolete_reason(http::int_to_status(message.status)));
  for (const auto& [name, value] : headers) text += "\r\n" + name + ": " + value;
  return text + "\r\n\r\n" + message.body;
}

}  // namespace faultline::harness
