#include "base/properties.h"

#include <string>

#include "base/text.h"

namespace faultline {
namespace {

std::string_view take_line(std::string_view& text) {
  const std::size_t end = text.find('\n');
  const std::string_view line = without_blanks(text.substr(0, end));
  text = end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
  return line;
}

/// Whether the line ends with a backslash that is not escaped itself.
bool is_continued(std::string_view line) { return (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1; }

std::string unescaped(std::string_view value) {
  std::string plain;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const bool is_escape = value[i] == '\\' && i + 1 < value.size();
    const char letter = value[is_escape ? ++i : i];
    plain += !is_escape ? letter : letter == 'n' ? '\n' : letter == 't' ? '\t' : letter == 'r' ? '\r' : letter;
  }
  return plain;
}

}  // namespace

Result<> parse_properties(std::string_view file_name, std::string_view text, const PropertyVisitor& visit) {
  for (std::size_t lines_read = 0; !text.empty();) {
    const std::size_t line_number = ++lines_read;
    std::string joined(take_line(text));
    if (joined.empty() || joined.front() == '#' || joined.front() == '!') continue;
    for (; is_continued(joined); ++lines_read) {
      joined.pop_back();
      joined += take_line(text);
    }
    const std::string_view line = joined;
    // The error does not quote the line, because it may be part of a password or a key.
    const std::size_t equals = line.find('=');
    const Result<> visited = equals == std::string_view::npos ? Error(Errc::malformed, "expected key=value")
                                                              : visit(without_blanks(line.substr(0, equals)),
                                                                      unescaped(without_blanks(line.substr(equals + 1))));
    if (visited) continue;
    return Error(Errc::invalid_argument,
                 std::string(file_name) + ":" + std::to_string(line_number) + ": " + visited.error().detail);
  }
  return {};
}

}  // namespace faultline
