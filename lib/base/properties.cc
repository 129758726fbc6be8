#include "base/properties.h"

#include <string>

#include "base/text.h"

namespace faultline {

Result<> parse_properties(std::string_view file_name, std::string_view text, const PropertyVisitor& visit) {
  std::size_t line_number = 0;
  while (!text.empty()) {
    ++line_number;
    const std::size_t end = text.find('\n');
    const std::string_view line = without_blanks(text.substr(0, end));
    text = end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
    if (line.empty() || line.front() == '#' || line.front() == '!') continue;
    const std::size_t equals = line.find('=');
    const Result<> visited = equals == std::string_view::npos
                                 ? Error(Errc::malformed, "expected key=value, got '" + std::string(line) + "'")
                                 : visit(without_blanks(line.substr(0, equals)), without_blanks(line.substr(equals + 1)));
    if (visited) continue;
    return Error(Errc::invalid_argument,
                 std::string(file_name) + ":" + std::to_string(line_number) + ": " + visited.error().detail);
  }
  return {};
}

}  // namespace faultline
