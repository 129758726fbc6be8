#include "reports/html/markup.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/check.h"
#include "reports/json_text.h"

namespace faultline::reports {
namespace {

std::string valid_utf8(std::string_view text) {
  using nlohmann::ordered_json;
  return ordered_json::parse(json_text(ordered_json(text))).get<std::string>();
}

}  // namespace

std::string markup(std::string_view text) {
  std::string result;
  for (const char c : valid_utf8(text)) {
    switch (c) {
      case '&': result += "&amp;"; break;
      case '<': result += "&lt;"; break;
      case '>': result += "&gt;"; break;
      case '"': result += "&quot;"; break;
      case '\n':
      case '\t': result += c; break;
      default:
        result += static_cast<unsigned char>(c) < ' ' ? std::string_view("\uFFFD")
                                                      : std::string_view(&c, 1);
    }
    // XML does not allow these two characters.
    if (result.ends_with("\uFFFE") || result.ends_with("\uFFFF"))
      result.replace(result.size() - 3, 3, "\uFFFD");
  }
  return result;
}

std::string element(std::string_view tag, std::string_view text) {
  return fmt::format("<{0}>{1}</{0}>", tag, markup(text));
}

std::string facts_html(std::span<const std::pair<std::string, std::string>> facts) {
  std::string html;
  for (const auto& [name, value] : facts) html += element("dt", name) + element("dd", value) + "\n";
  return html;
}

std::string shortened(std::string_view text, std::size_t bytes) {
  if (text.size() <= bytes) return std::string(text);
  // Do not cut in the middle of a UTF-8 character.
  while (bytes > 0 && (static_cast<unsigned char>(text[bytes]) & 0xc0) == 0x80) --bytes;
  return std::string(text.substr(0, bytes)) + "…";
}

std::string name_markup(std::string_view name, std::size_t bytes) {
  if (name.size() <= bytes) return markup(name);
  std::string_view end = name.substr(name.size() - bytes * 2 / 3);
  while (!end.empty() && (static_cast<unsigned char>(end.front()) & 0xc0) == 0x80)
    end.remove_prefix(1);
  return markup(shortened(name, bytes / 4)) + markup(end) + element("title", name);
}

std::string fill_slots(std::string_view pattern, const Slots& slots) {
  std::string result;
  for (std::size_t open = pattern.find("{{"); open != std::string_view::npos;
       open = pattern.find("{{")) {
    const std::size_t close = pattern.find("}}", open);
    ENSURE(close != std::string_view::npos);
    const std::string_view name = pattern.substr(open + 2, close - open - 2);
    result += pattern.substr(0, open);
    pattern.remove_prefix(close + 2);
    if (name.starts_with('#')) {
      if (slots.at(name.substr(1)).empty())
        pattern = pattern.substr(pattern.find(fmt::format("{{{{/{}}}}}", name.substr(1))));
    } else if (!name.starts_with('/')) {
      result += slots.at(name);
    }
  }
  result += pattern;
  return result;
}

}  // namespace faultline::reports
