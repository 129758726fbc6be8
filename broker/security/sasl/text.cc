#include "broker/security/sasl/text.h"

#include <nettle/base64.h>
#include <nettle/memops.h>

#include "base/bytes.h"

namespace faultline::sasl {
namespace {

std::optional<std::string> decoded(base64_decode_ctx& decoder, std::string_view text) {
  std::string bytes(BASE64_DECODE_LENGTH(text.size()), '\0');
  std::size_t size = bytes.size();
  if (base64_decode_update(&decoder, &size, reinterpret_cast<std::uint8_t*>(bytes.data()),
                           text.size(), text.data()) == 0)
    return std::nullopt;
  if (base64_decode_final(&decoder) == 0) return std::nullopt;
  bytes.resize(size);
  return bytes;
}

}  // namespace

std::string to_base64(std::string_view bytes) {
  std::string text(BASE64_ENCODE_RAW_LENGTH(bytes.size()), '\0');
  base64_encode_raw(text.data(), bytes.size(), as_bytes(bytes).data());
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  base64_decode_ctx decoder{};
  base64_decode_init(&decoder);
  return decoded(decoder, text);
}

std::optional<std::string> from_base64url(std::string_view text) {
  base64_decode_ctx decoder{};
  base64url_decode_init(&decoder);
  return decoded(decoder, std::string(text).append((4 - text.size() % 4) % 4, '='));
}

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (std::size_t end = text.find(separator); end != std::string_view::npos;
       end = text.find(separator)) {
    parts.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  parts.push_back(text);
  return parts;
}

std::string to_sasl_name(std::string_view user) {
  std::string name;
  for (const char letter : user) {
    switch (letter) {
      case ',': name += "=2C"; break;
      case '=': name += "=3D"; break;
      default: name += letter;
    }
  }
  return name;
}

std::optional<std::string> from_sasl_name(std::string_view name) {
  std::string user;
  while (!name.empty()) {
    const bool is_escape = name.front() == '=';
    if (is_escape && !name.starts_with("=2C") && !name.starts_with("=3D")) return std::nullopt;
    user += name.starts_with("=2C") ? ',' : name.front();
    name.remove_prefix(is_escape ? 3 : 1);
  }
  return user;
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && memeql_sec(a.data(), b.data(), a.size()) != 0;
}

}  // namespace faultline::sasl
