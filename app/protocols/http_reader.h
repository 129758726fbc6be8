// HttpReader parses the HTTP/1.1 messages (RFC 9112) in one direction of a connection, using
// Boost.Beast. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace faultline::harness {

struct HttpMessage {
  std::string method{};  // Only a request has a method and a target.
  std::string target{};
  unsigned status = 0;                           // Only a response has a status.
  std::map<std::string, std::string> headers{};  // The names are in lower case.
  std::string body{};
  bool keeps_alive = true;

  std::string path() const { return target.substr(0, target.find('?')); }
  /// A safe request changes nothing (RFC 9110, section 9.2.1).
  bool is_safe() const { return method == "GET" || method == "HEAD" || method == "OPTIONS"; }
  bool is_success() const { return status / 100 == 2; }
  /// Returns whether the request has had no effect. Servers also use 408 when they give up waiting
  /// for
  /// work that goes on, and a successful form may redirect with 302 or 303.
  bool is_refusal() const {
    return (status / 100 == 4 && status != 408) || status == 301 || status == 307 || status == 308;
  }
};

class HttpReader {
 public:
  enum class Direction : std::uint8_t { requests, responses };

  explicit HttpReader(Direction direction);
  ~HttpReader();

  /// Parses the next bytes and returns the messages that they complete, except interim (1xx)
  /// responses. If a response's body ends only when the connection closes, the response is returned
  /// as soon as its header is complete.
  std::vector<HttpMessage> add(std::string_view bytes);
  /// Sets the method of the pending request. The parser needs it because a response to HEAD has a
  /// length but no body.
  void expect_response_to(std::string_view method);
  /// Returns true if the bytes are not HTTP, or a message exceeds 16 MiB. Nothing more is read
  /// after that.
  bool has_failed() const;
  /// Returns whether the bytes so far end inside a message.
  bool has_partial_message() const;
  /// Returns whether its header is complete, and announces a body of a known length.
  bool awaits_body() const;
  /// Returns whether that message is a request with the header Expect.
  bool awaits_continue() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// Returns the body without the chunks of AWS and without gzip, as far as they can be undone.
std::string plain_body(const HttpMessage& message);

/// Returns: the bytes of a request or a response. Content-Length and Connection are added, and
/// Content-Type if there is none.
std::string http_bytes(const HttpMessage& message);

}  // namespace faultline::harness
