#include "base/properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "base/text.h"
#include "base/utf8.h"

namespace faultline {
namespace {

constexpr std::string_view property_blanks = " \t\f";
// Each letter after a backslash stands for the control character at the same index.
constexpr std::string_view escape_letters = "tnrf";
constexpr std::string_view escaped_controls = "\t\n\r\f";

// UTF-16 writes a character beyond 16 bits as a high and a low surrogate, with ten bits in each.
constexpr std::uint32_t high_surrogates = 0xD800;
constexpr std::uint32_t low_surrogates = 0xDC00;
constexpr std::uint32_t surrogate_bits = 0x3FF;
constexpr std::uint32_t first_with_surrogates = 0x10000;

Error at_property_line(std::string_view file_name, std::size_t line, std::string_view what) {
  return Error(Errc::invalid_argument, fmt::format("{}:{}: {}", file_name, line, what));
}

std::string_view after_property_blanks(std::string_view text) {
  return text.substr(std::min(text.size(), text.find_first_not_of(property_blanks)));
}

// ---- characters ----

void append_as_utf8(std::string& text, std::uint32_t code) {
  const int tail = int{code >= 0x80} + int{code >= 0x800} + int{code >= first_with_surrogates};
  const std::uint32_t length_bits = tail == 0 ? 0 : 0xFF80U >> tail;
  text += static_cast<char>(length_bits | code >> (6 * tail));
  for (int i = tail - 1; i >= 0; --i) text += static_cast<char>(0x80 | (code >> (6 * i) & 0x3F));
}

/// Removes and returns a character in UTF-8, or else one byte. Requires: `text` is not empty.
std::uint32_t take_code_point(std::string_view& text) {
  const std::size_t size = std::max<std::size_t>(utf8_character_bytes(text), 1);
  std::uint32_t code = static_cast<std::uint8_t>(text.front());
  if (size > 1) code &= 0x7FU >> size;
  for (std::size_t i = 1; i < size; ++i) code = code << 6 | (text[i] & 0x3F);
  text.remove_prefix(size);
  return code;
}

/// Removes "\uXXXX" and returns its number, if `text` begins with that.
std::optional<std::uint32_t> take_code_unit(std::string_view& text) {
  constexpr std::size_t escape_bytes = 6;
  if (!text.starts_with("\\u") || text.size() < escape_bytes) return std::nullopt;
  const std::optional<std::uint32_t> unit = integer_value<std::uint32_t>(text.substr(2, 4), 16);
  if (unit) text.remove_prefix(escape_bytes);
  return unit;
}

Result<std::uint32_t> take_unicode_escape(std::string_view& text) {
  const std::optional<std::uint32_t> first = take_code_unit(text);
  if (!first)
    return Error(Errc::malformed,
                 R"(expected four hexadecimal digits after \u. For a backslash, write \\)");
  const std::uint32_t kind = *first & ~surrogate_bits;
  if (kind != high_surrogates && kind != low_surrogates) return *first;

  const std::uint32_t second = take_code_unit(text).value_or(0);
  if (kind != high_surrogates || (second & ~surrogate_bits) != low_surrogates)
    return Error(Errc::malformed, R"(a \u escape is half of a surrogate pair. Add the other half)");
  return first_with_surrogates + ((*first & surrogate_bits) << 10 | (second & surrogate_bits));
}

Result<std::string> unescaped_property(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    if (text.starts_with("\\u")) {
      append_as_utf8(plain, TRY(take_unicode_escape(text)));
      continue;
    }

    const bool is_escape = text.size() > 1 && text.front() == '\\';
    if (is_escape) text.remove_prefix(1);
    const std::size_t control = is_escape ? escape_letters.find(text.front()) : text.npos;
    const std::uint32_t code = take_code_point(text);
    if (control == text.npos) {
      append_as_utf8(plain, code);
    } else {
      plain += escaped_controls[control];
    }
  }
  return plain;
}

// ---- lines ----

/// Divides a file into logical lines: it skips comments and empty lines, and joins a line that ends
/// with a backslash to the next.
class PropertyLines {
 public:
  explicit PropertyLines(std::string_view text) : rest_(text) {}

  /// Returns nothing at the end of the file.
  Result<std::optional<std::string>> next() {
    std::string joined;
    while (!rest_.empty()) {
      const std::size_t end = std::min(rest_.size(), rest_.find_first_of("\r\n"));
      const std::string_view line = after_property_blanks(rest_.substr(0, end));
      const bool is_last = end + 1 >= rest_.size();
      rest_.remove_prefix(std::min(rest_.size(), end + (rest_.substr(end, 2) == "\r\n" ? 2 : 1)));
      ++lines_read_;
      if (joined.empty()) number_ = lines_read_;

      if (line.contains('\0'))
        return Error(Errc::malformed, "a zero byte, as in UTF-16. Save the file as UTF-8");
      if (joined.empty() && (line.empty() || line.front() == '#' || line.front() == '!')) continue;

      const std::size_t backslashes = line.size() - (line.find_last_not_of('\\') + 1);
      const bool is_continued = backslashes % 2 == 1;
      joined += line.substr(0, line.size() - (is_continued ? 1 : 0));
      if (!is_continued || is_last) return std::optional(std::move(joined));
    }
    return joined.empty() ? std::nullopt : std::optional(std::move(joined));
  }

  /// Returns the number of the line on which the last logical line begins.
  std::size_t number() const { return number_; }

 private:
  std::string_view rest_;
  std::size_t lines_read_ = 0;
  std::size_t number_ = 0;
};

Result<PropertyPair> pair_in_line(std::string_view line, std::size_t number) {
  constexpr std::string_view ends_of_key = "=: \t\f";
  std::size_t key_end = 0;
  while (key_end < line.size() && !ends_of_key.contains(line[key_end]))
    key_end += line[key_end] == '\\' ? 2 : 1;
  key_end = std::min(key_end, line.size());

  std::string_view value = after_property_blanks(line.substr(key_end));
  PropertyPair pair{.key = {}, .value = {}, .line = number, .is_lone_word = value.empty()};
  if (value.starts_with('=') || value.starts_with(':'))
    value = after_property_blanks(value.substr(1));
  pair.key = TRY(unescaped_property(line.substr(0, key_end)));
  pair.value = TRY(unescaped_property(value));
  return pair;
}

Result<std::vector<PropertyPair>> pairs_in_lines(PropertyLines& lines) {
  std::vector<PropertyPair> pairs;
  while (const std::optional<std::string> line = TRY(lines.next()))
    pairs.push_back(TRY(pair_in_line(*line, lines.number())));
  return pairs;
}

}  // namespace

Result<std::vector<PropertyPair>> load_properties(std::string_view file_name,
                                                  std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());

  PropertyLines lines(text);
  Result<std::vector<PropertyPair>> pairs = pairs_in_lines(lines);
  if (!pairs) return at_property_line(file_name, lines.number(), pairs.error().detail);
  return pairs;
}

std::string_view java_trimmed(std::string_view value) {
  const auto is_blank = [](char letter) { return static_cast<std::uint8_t>(letter) <= ' '; };
  while (!value.empty() && is_blank(value.front())) value.remove_prefix(1);
  while (!value.empty() && is_blank(value.back())) value.remove_suffix(1);
  return value;
}

Result<> parse_numbered_properties(std::string_view file_name, std::string_view text,
                                   const NumberedPropertyVisitor& visit) {
  for (const PropertyPair& pair : TRY(load_properties(file_name, text))) {
    if (pair.is_lone_word && !pair.key.contains('.'))
      return at_property_line(file_name, pair.line, "expected key=value");
    const Result<> visited = visit(pair.key, java_trimmed(pair.value), pair.line);
    if (!visited) return at_property_line(file_name, pair.line, visited.error().detail);
  }
  return {};
}

Result<> parse_properties(std::string_view file_name, std::string_view text,
                          const PropertyVisitor& visit) {
  std::map<std::string, std::size_t, std::less<>> last_lines;
  for (const PropertyPair& pair : TRY(load_properties(file_name, text)))
    last_lines[pair.key] = pair.line;
  return parse_numbered_properties(
      file_name, text, [&](std::string_view key, std::string_view value, std::size_t line) {
        return last_lines.find(key)->second == line ? visit(key, value) : Result<>();
      });
}

std::string property_text(std::string_view value) {
  std::string text = value.starts_with(' ') ? "\\" : "";
  for (const char letter : value) {
    if (const std::size_t control = escaped_controls.find(letter); control != value.npos) {
      text += {'\\', escape_letters[control]};
    } else if (letter == '\0') {
      text += "\\u0000";
    } else {
      text.append(letter == '\\' ? 2 : 1, letter);
    }
  }
  return text;
}

std::string ascii_property_text(std::string_view value) {
  const std::string escaped = property_text(value);
  std::string text;
  for (std::string_view rest = escaped; !rest.empty();) {
    const std::uint32_t code = take_code_point(rest);
    if (code < 0x80) {
      text += static_cast<char>(code);
    } else if (code < first_with_surrogates) {
      text += fmt::format("\\u{:04X}", code);
    } else {
      text +=
          fmt::format("\\u{:04X}\\u{:04X}", high_surrogates | (code - first_with_surrogates) >> 10,
                      low_surrogates | (code & surrogate_bits));
    }
  }
  return text;
}

}  // namespace faultline
