#include "base/names/printable.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/random.h"
#include "base/utf8.h"

namespace faultline {
namespace {

constexpr std::string_view replacement_character = "\xef\xbf\xbd";

// Unicode's controls, line separators and Default_Ignorable_Code_Point, which has the bidirectional
// marks, and the spaces that look like U+0020.
constexpr auto unprintable_ranges = std::to_array<std::pair<char32_t, char32_t>>({
    {0x0000, 0x001f}, {0x007f, 0x00a0},   {0x00ad, 0x00ad},   {0x034f, 0x034f},   {0x061c, 0x061c},
    {0x115f, 0x1160}, {0x17b4, 0x17b5},   {0x180b, 0x180f},   {0x2000, 0x200f},   {0x2028, 0x202f},
    {0x205f, 0x206f}, {0x3164, 0x3164},   {0xfe00, 0xfe0f},   {0xfeff, 0xfeff},   {0xffa0, 0xffa0},
    {0xfff0, 0xfffb}, {0x1bca0, 0x1bca3}, {0x1d173, 0x1d17a}, {0xe0000, 0xe0fff},
});

/// One character, or one malformed byte.
struct TextUnit {
  std::string_view bytes;
  bool is_malformed = false;
  char32_t code_point = 0;

  bool is_printable() const {
    if (is_malformed) return false;
    if (code_point >= ' ' && code_point <= '~') return true;
    return std::ranges::none_of(unprintable_ranges, [&](const auto& range) {
      return code_point >= range.first && code_point <= range.second;
    });
  }
};

/// Removes the first unit from `text`. Requires: `text` is not empty.
TextUnit take_text_unit(std::string_view& text) {
  const std::size_t length = utf8_character_bytes(text);
  TextUnit unit{text.substr(0, std::max<std::size_t>(length, 1)), length == 0};
  text.remove_prefix(unit.bytes.size());

  unit.code_point = static_cast<std::uint8_t>(unit.bytes.front());
  if (length > 1) unit.code_point &= 0x7fU >> length;
  for (const char next : unit.bytes.substr(1))
    unit.code_point = unit.code_point << 6U | (static_cast<std::uint8_t>(next) & 0x3fU);
  return unit;
}

/// Moves the leading letters, digits and signs that need no escape anywhere from `text` to `out`.
/// Returns whether anything is left.
bool copy_plain_run(std::string_view& text, std::string& out) {
  const auto end = std::ranges::find_if(
      text, [](char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; });
  const auto length = static_cast<std::size_t>(end - text.begin());
  out += text.substr(0, length);
  text.remove_prefix(length);
  return !text.empty();
}

void append_as_hex(std::string& out, std::string_view prefix, std::string_view bytes) {
  for (const char byte : bytes)
    out += fmt::format("{}{:02x}", prefix, static_cast<std::uint8_t>(byte));
}

/// Returns whether `text` begins with the digits of a byte that can be malformed: 80 to ff.
bool begins_with_high_byte(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdef";
  return text.size() >= 2 && digits.substr(8).contains(text[0]) && digits.contains(text[1]);
}

std::string with_escapes(std::string_view text, bool is_in_quotes) {
  std::string out;
  out.reserve(text.size());
  while (copy_plain_run(text, out)) {
    const TextUnit unit = take_text_unit(text);
    const bool looks_like_escape = unit.bytes == "\\" && text.starts_with('x');
    if (is_in_quotes && (unit.bytes == "\"" || unit.bytes == "\\")) {
      out.append("\\").append(unit.bytes);
    } else if (looks_like_escape || !unit.is_printable()) {
      append_as_hex(out, "\\x", unit.bytes);
    } else {
      out += unit.bytes;
    }
  }
  return out;
}

}  // namespace

std::string printable(std::string_view text) { return with_escapes(text, false); }

std::string printable_in_quotes(std::string_view text) { return with_escapes(text, true); }

std::string quotable(std::string_view text) { return printable_in_quotes(printable(text)); }

std::string well_formed(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (copy_plain_run(text, out)) {
    const TextUnit unit = take_text_unit(text);
    const bool looks_like_escape =
        unit.bytes == replacement_character && begins_with_high_byte(text);
    if (unit.is_malformed || looks_like_escape) {
      append_as_hex(out, replacement_character, unit.bytes);
    } else {
      out += unit.bytes;
    }
  }
  return out;
}

std::string printable_json(std::string_view json) {
  std::string out;
  out.reserve(json.size());
  while (copy_plain_run(json, out)) {
    const TextUnit unit = take_text_unit(json);
    const std::uint32_t code = unit.code_point;
    if (unit.is_printable() || code == '\n') {
      out += unit.bytes;
    } else if (code < 0x10000) {
      out += fmt::format("\\u{:04x}", code);
    } else {
      const std::uint32_t offset = code - 0x10000;  // RFC 8259 asks for a surrogate pair.
      out +=
          fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + (offset >> 10U), 0xdc00 + (offset & 0x3ffU));
    }
  }
  return out;
}

std::string shell_word(std::string_view word) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+.,:/@";
  if (!word.empty() && word.find_first_not_of(plain) == std::string_view::npos)
    return std::string(word);
  if (!word.contains('\'') && printable(word) == word) return fmt::format("'{}'", word);

  // Dollar-single-quotes are in POSIX.1-2024. Their octal escapes need no "\x".
  std::string out = "$'";
  while (!word.empty()) {
    const TextUnit unit = take_text_unit(word);
    if (unit.is_printable() && unit.bytes != "\\" && unit.bytes != "'") {
      out += unit.bytes;
      continue;
    }
    for (const char byte : unit.bytes)
      out += fmt::format("\\{:03o}", static_cast<std::uint8_t>(byte));
  }
  return out + "'";
}

std::string truncated_name(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return std::string(text);
  return fmt::format("{}...#{:016x}", text.substr(0, bytes_max), hash_text(text));
}

}  // namespace faultline
