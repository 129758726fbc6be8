#include "app/records/text.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "base/text.h"

namespace faultline::harness {

std::string quoted_bytes(std::string_view bytes, std::size_t bytes_max) {
  std::string text = "'";
  for (const char byte : bytes.substr(0, bytes_max))
    text += byte >= ' ' && byte <= '~' ? std::string(1, byte)
                                       : fmt::format("\\x{:02x}", static_cast<std::uint8_t>(byte));
  return text + (bytes.size() > bytes_max ? "...'" : "'");
}

std::string one_line(std::string_view bytes, std::size_t bytes_max) {
  std::string line;
  for (const char byte : bytes) {
    if (line.size() >= bytes_max) return line + "...";
    const bool is_visible = byte > ' ' && byte <= '~';
    if (is_visible) line += byte;
    if (!is_visible && !line.empty() && line.back() != ' ') line += ' ';
  }

  if (line.ends_with(' ')) line.pop_back();
  return line;
}

std::string without_times(std::string_view bytes, std::optional<WallTime> date) {
  static const std::string time_of_day = R"(\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?)";
  static const RE2 form(
      R"(\d{4}-\d\d-\d\d(?:[T ])" + time_of_day + ")?|" + time_of_day +
          R"(|\b(\d{10})(?:\d{3})*(?:\.\d+)?\b|)"
          R"([[:xdigit:]]{8}(?:-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|\b[[:xdigit:]]{32}\b)",
      RE2::Latin1);
  const auto is_near_date = [&](std::string_view digits) {
    const std::int64_t seconds = *integer_value<std::int64_t>(digits);
    if (!date) return seconds >= 1'577'836'800 && seconds < 4'102'444'800;
    return std::chrono::seconds(std::abs(seconds - to_unix_ms(*date) / 1000)) <
           std::chrono::years(2);
  };

  std::string masked;
  std::size_t done = 0;
  re2::StringPiece found[2];
  while (form.Match({bytes.data(), bytes.size()}, done, bytes.size(), RE2::UNANCHORED, found, 2)) {
    const auto begin = static_cast<std::size_t>(found[0].data() - bytes.data());
    const bool is_masked = found[1].empty() || is_near_date({found[1].data(), found[1].size()});
    masked += bytes.substr(done, begin - done);
    masked += is_masked ? "*" : bytes.substr(begin, found[0].size());
    done = begin + found[0].size();
  }
  return masked += bytes.substr(done);
}

}  // namespace faultline::harness
