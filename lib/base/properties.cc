#include "base/properties.h"

#include <algorithm>
#include <string>

#include "base/text.h"

namespace faultline {
namespace {

std::string_view take_line(std::string_view& text) {
  const std::size_t end = text.find('\n');
  std::string_view line = text.substr(0, end);
  if (line.ends_with('\r')) line.remove_suffix(1);
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t")));
  text = end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
  return line;
}

/// Returns whether the line ends with an unescaped backslash.
bool is_continued(std::string_view line) {
  return (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1;
}

char meaning_of_escape(char letter) {
  switch (letter) {
    case 'n': return '\n';
    case 't': return '\t';
    case 'r': return '\r';
    default: return letter;
  }
}

std::string unescaped(std::string_view value) {
  std::string plain;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const bool is_escape = value[i] == '\\' && i + 1 < value.size();
    const char letter = value[is_escape ? ++i : i];
    plain += is_escape ? meaning_of_escape(letter) : letter;
  }
  return plain;
}

// The error does not quote the line, because it may be part of a password or a key.
Result<> visit_line(std::string_view line, std::size_t number,
                    const NumberedPropertyVisitor& visit) {
  line = without_blanks(line);
  const std::size_t key_end = line.find_first_of("=: \t");
  if (key_end == std::string_view::npos) return Error(Errc::malformed, "expected key=value");
  std::string_view value = without_blanks(line.substr(key_end));
  if (value.starts_with('=') || value.starts_with(':')) value = without_blanks(value.substr(1));
  return visit(line.substr(0, key_end), unescaped(value), number);
}

}  // namespace

Result<> parse_properties(std::string_view file_name, std::string_view text,
                          const PropertyVisitor& visit) {
  return parse_numbered_properties(
      file_name, text,
      [&](std::string_view key, std::string_view value, std::size_t) { return visit(key, value); });
}

Result<> parse_numbered_properties(std::string_view file_name, std::string_view text,
                                   const NumberedPropertyVisitor& visit) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());

  for (std::size_t lines_read = 0; !text.empty();) {
    const std::size_t line_number = ++lines_read;
    std::string joined(take_line(text));
    if (joined.empty() || joined.front() == '#' || joined.front() == '!') continue;
    for (; is_continued(joined); ++lines_read) {
      joined.pop_back();
      joined += take_line(text);
    }

    const Result<> visited = visit_line(joined, line_number, visit);
    if (visited) continue;
    return Error(
        Errc::invalid_argument,
        std::string(file_name) + ":" + std::to_string(line_number) + ": " + visited.error().detail);
  }
  return {};
}

}  // namespace faultline
