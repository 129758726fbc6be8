#include "harness/programs/url.h"

#include <re2/re2.h>

#include "base/text.h"

namespace faultline::harness {

std::optional<Url> parse_url(const std::string& text) {
  static const RE2 form(
      R"((?:jdbc:)?([a-z-]+)(?:\+\w+)?://(?:([^:@/]*)(?::([^@/]*))?@)?([\w.-]+)(?::(\d+))?([/?]\S*)?)");
  Url url;
  std::string port;
  if (!RE2::FullMatch(text, form, &url.scheme, &url.user, &url.password, &url.address.host, &port,
                      &url.target))
    return std::nullopt;

  if (port.empty() && url.scheme == "http") port = "80";
  if (port.empty() && url.scheme == "https") port = "443";
  url.address.port = integer_value<std::uint16_t>(port).value_or(0);
  if (!port.empty() && url.address.port == 0) return std::nullopt;

  if (url.address.host == "127.0.0.1") url.address.host = "localhost";
  if (!url.target.starts_with('/')) url.target.insert(0, "/");
  return url;
}

}  // namespace faultline::harness
