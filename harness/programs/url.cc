#include "harness/programs/url.h"

#include <re2/re2.h>

#include "base/text.h"

namespace faultline::harness {

std::optional<Url> parse_url(const std::string& text) {
  static const std::string scheme = R"((?:jdbc:)?([a-z][a-z0-9-]*)(?:\+\w+)?://)";
  static const std::string rest = R"(([\w.-]+)(?::(\d+))?([/?]\S*)?)";
  static const RE2 form(scheme + "(?:([^:@/]*)(?::([^@/]*))?@)?" + rest);
  // A password from a variable is not escaped, and the secret keys of S3 have slashes.
  static const RE2 with_raw_password(scheme + "([^:@/]*):(.*)@" + rest);
  Url url;
  std::string password;
  std::string port;
  const auto has_form = [&](const RE2& pattern) {
    return RE2::FullMatch(text, pattern, &url.scheme, &url.user, &password, &url.address.host,
                          &port, &url.target);
  };
  const bool is_plain = has_form(form) && (url.scheme.starts_with("http") ||
                                           url.target.find('@') >= url.target.find('?'));
  if (!is_plain && !has_form(with_raw_password) && !has_form(form)) return std::nullopt;

  if (port.empty() && url.scheme == "http") port = "80";
  if (port.empty() && url.scheme == "https") port = "443";
  url.address.port = integer_value<std::uint16_t>(port).value_or(0);
  if (!port.empty() && url.address.port == 0) return std::nullopt;

  url.user = percent_decoded(url.user);
  url.password = Secret(percent_decoded(password));
  if (url.address.host == "127.0.0.1") url.address.host = "localhost";
  if (!url.target.starts_with('/')) url.target.insert(0, "/");
  return url;
}

}  // namespace faultline::harness
