#include "harness/programs/url.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <cctype>

#include "base/text.h"

namespace faultline::harness {

std::optional<Url> parse_url(const std::string& text) {
  static const std::string scheme = R"((?:jdbc:)?([a-z][a-z0-9-]*)(?:\+\w+)?://)";
  static const std::string rest = R"(([\w.-]+)(?::(\d+))?([/?]\S*)?)";
  static const RE2 form(scheme + "(?:([^:@/]*)(?::([^@/]*))?@)?" + rest);
  // A password from a variable is not escaped, and the secret keys of S3 have slashes.
  static const RE2 with_raw_password(scheme + "([^:@/]*):(.*)@" + rest);
  Url url;
  std::string port;
  const auto has_form = [&](const RE2& pattern) {
    return RE2::FullMatch(text, pattern, &url.scheme, &url.user, &url.password, &url.address.host,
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
  url.password = percent_decoded(url.password);
  if (url.address.host == "127.0.0.1") url.address.host = "localhost";
  if (!url.target.starts_with('/')) url.target.insert(0, "/");
  return url;
}

std::string percent_decoded(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const std::optional<std::uint8_t> byte =
        text.front() == '%' && text.size() > 2 ? integer_value<std::uint8_t>(text.substr(1, 2), 16)
                                               : std::nullopt;
    plain += byte ? static_cast<char>(*byte) : text.front();
    text.remove_prefix(byte ? 3 : 1);
  }
  return plain;
}

std::string percent_encoded(std::string_view text) {
  std::string escaped;
  for (const char letter : text) {
    const auto code = static_cast<unsigned char>(letter);
    const bool is_unreserved =
        std::isalnum(code) != 0 || std::string_view("-._~").find(letter) != std::string_view::npos;
    escaped += is_unreserved ? std::string(1, letter) : fmt::format("%{:02X}", code);
  }
  return escaped;
}

}  // namespace faultline::harness
