#include "harness/scenario/percent_escapes.h"

#include <fmt/format.h>

#include <cctype>
#include <cstdint>
#include <optional>

#include "base/text.h"

namespace faultline::harness {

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
