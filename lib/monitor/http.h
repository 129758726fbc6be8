// The part of HTTP/1.1 (RFC 9112) that a scraper and a probe need: one request without a body on
// each connection. The parser is that of Boost.Beast, which only http.cc includes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::monitor {

/// The size limit for the request line and all headers together.
inline constexpr std::size_t http_head_bytes_max = 8192;

struct HttpRequest {
  std::string method;
  std::string path;  // The path begins with '/' and excludes the query.
};

/// Parses the bytes that a connection has received so far.
/// Errors: truncated (more bytes are needed), too_large (the headers do not end within
/// http_head_bytes_max), malformed.
Result<HttpRequest> parse_http_request(std::string_view received);

enum class HttpStatus : std::uint16_t {
  ok = 200,
  bad_request = 400,
  not_found = 404,
  method_not_allowed = 405,
  headers_too_large = 431,
  unavailable = 503,
};

/// Returns the status line and the headers for a plain-text response, including "Connection:
/// close".
std::string http_response_head(HttpStatus status, std::size_t body_bytes);

}  // namespace faultline::monitor
