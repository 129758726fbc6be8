// Parses a request with Boost.Beast, because the build needs Boost anyway. Beast's streams and
// serializers are not used, because they need Asio's executors, which the seam hides.
#include "monitor/http.h"

#include <algorithm>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/status.hpp>

namespace faultline::monitor {

namespace http = boost::beast::http;

Result<HttpRequest> parse_http_request(std::string_view received) {
  const std::string_view head = received.substr(0, http_head_bytes_max);
  http::request_parser<http::empty_body> parser;
  // This limit is never reached. Beast applies it separately to the request line and to the fields.
  parser.header_limit(2 * http_head_bytes_max);
  boost::beast::error_code error;
  parser.put(boost::asio::const_buffer(head.data(), head.size()), error);
  if (error == http::error::need_more)
    return Error(head.size() == http_head_bytes_max ? Errc::too_large : Errc::truncated);
  if (error) return Error(Errc::malformed, "expected a request of HTTP: " + error.message());

  std::string_view target = parser.get().target();
  // A server must also accept an absolute URL, as clients send it to a proxy (RFC 9112, section
  // 3.2.2).
  if (constexpr std::string_view scheme = "http://"; target.starts_with(scheme))
    target.remove_prefix(std::min(target.find('/', scheme.size()), target.size()));
  if (!target.starts_with('/')) return Error(Errc::malformed, "expected a path that begins with /");
  return HttpRequest{parser.get().method_string(), std::string(target.substr(0, target.find('?')))};
}

std::string http_response_head(HttpStatus status, std::size_t body_bytes) {
  std::string head = "HTTP/1.1 " + std::to_string(static_cast<int>(status)) + " " +
                     std::string(http::obsolete_reason(static_cast<http::status>(status))) + "\r\n";
  if (status == HttpStatus::method_not_allowed) head += "Allow: GET, HEAD\r\n";
  // The version is that of Prometheus's text format. Other clients ignore it.
  head += "Content-Type: text/plain; version=0.0.4; charset=utf-8\r\nConnection: close\r\n";
  return head + "Content-Length: " + std::to_string(body_bytes) + "\r\n\r\n";
}

}  // namespace faultline::monitor
