#include "broker/security/web/read_url.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "tls/context.h"

namespace faultline::web {
namespace {

constexpr std::size_t response_bytes_max = 1 << 20;

std::string request_text(std::string_view authority, std::string_view path, const Form* form) {
  const std::string head =
      fmt::format("{} {} HTTP/1.0\r\nHost: {}\r\nAccept: application/json\r\n",
                  form != nullptr ? "POST" : "GET", path.empty() ? "/" : path, authority);
  if (form == nullptr) return head + "\r\n";
  return fmt::format(
      "{}Authorization: {}\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: "
      "{}\r\n\r\n{}",
      head, form->authorization, form->fields.size(), form->fields);
}

Result<std::string> read_to_end(Stream& stream, Time deadline) {
  std::string all;
  for (std::array<std::uint8_t, 4096> piece{}; all.size() <= response_bytes_max;) {
    const Result<std::size_t> got = stream.read_some(piece, deadline);
    // Many servers close the connection without a clean TLS shutdown. Accepting this is safe,
    // because a truncated JSON body fails to parse.
    if (got ? *got == 0
            : !all.empty() && got.error() != Errc::timed_out && got.error() != Errc::cancelled)
      return all;
    all += as_text(Bytes(piece).first(TRY(got)));
  }
  return Error(Errc::too_large, "the response is larger than 1 MiB");
}

Result<std::string> body_of(std::string_view response) {
  const std::size_t head_end = response.find("\r\n\r\n");
  const std::vector<std::string_view> status =
      list_items(response.substr(0, std::min<std::size_t>(head_end, 12)), " ");
  if (head_end == std::string_view::npos || status.size() != 2 || !status[0].starts_with("HTTP/"))
    return Error(Errc::malformed, "the response is not HTTP");
  if (status[1] != "200")
    return Error(Errc::invalid_argument, fmt::format("the response has status {}", status[1]));
  return std::string(response.substr(head_end + 4));
}

}  // namespace

bool has_credentials(std::string_view url) {
  if (!url.starts_with("http://") && !url.starts_with("https://")) return false;
  url.remove_prefix(url.find("//") + 2);
  return url.substr(0, url.find_first_of("/?")).contains('@');
}

std::string shown_url(std::string_view url) {
  std::string shown(url.substr(0, url.find('?')));
  // A password may have a slash, so everything up to the last '@' goes.
  const std::size_t slashes = shown.find("//");
  const std::size_t at = shown.rfind('@');
  if (shown.starts_with("http") && slashes < at && at != std::string::npos)
    shown.erase(slashes + 2, at - slashes - 1);
  return shown;
}

Result<std::string> read_url(const Env& env, std::string_view url, Time deadline,
                             const Form* form) {
  if (url.starts_with("file:"))
    return env.secrets.read_file(std::string(url.substr(url.starts_with("file://") ? 7 : 5)));

  const bool secure = url.starts_with("https://");
  if (!secure && !url.starts_with("http://"))
    return Error(Errc::invalid_argument, "expected a file:, http: or https: URL");
  if (has_credentials(url))
    return Error(Errc::invalid_argument, "a URL with a user or a password is not supported");
  url.remove_prefix(url.find("//") + 2);
  const std::string_view authority = url.substr(0, url.find('/'));
  const bool has_port = !authority.ends_with(']') && authority.find(':') != std::string_view::npos;
  const char* default_port = secure ? ":443" : ":80";
  const Result<Endpoint> named =
      parse_endpoint(std::string(authority).append(has_port ? "" : default_port));
  // The parser's own error would quote what may be a part of a password.
  if (!named) return Error(Errc::invalid_argument, "expected HOST or HOST:PORT after the scheme");
  const Endpoint& server = *named;

  std::unique_ptr<Stream> stream = TRY(env.network.connect(server, deadline));
  if (secure) {
    const std::unique_ptr<tls::Context> context =
        TRY(tls::Context::open(env, tls::Role::client, {}));
    stream = TRY(context->connect(std::move(stream), server.host, deadline));
  }

  TRY(write_all(*stream, as_bytes(request_text(authority, url.substr(authority.size()), form)),
                deadline));
  return body_of(TRY(read_to_end(*stream, deadline)));
}

std::string form_encoded(std::string_view text) {
  std::string encoded;
  for (const char letter : text) {
    const bool is_safe = (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
                         (letter >= '0' && letter <= '9') || letter == '-' || letter == '.' ||
                         letter == '_';
    encoded += is_safe ? std::string(1, letter)
                       : fmt::format("%{:02X}", static_cast<std::uint8_t>(letter));
  }
  return encoded;
}

}  // namespace faultline::web
