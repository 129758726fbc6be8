#include "app/check/failed_assertion.h"

#include <re2/re2.h>

#include "app/records/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t assertion_bytes_max = 1000;

// Python, Node.js, the JVM, PHP and pytest print the class of the exception first.
constexpr const char* exception_prefix =
    R"(^(?:Exception in thread "[^"]*" |Caused by: |.*\bUncaught |Unhandled exception\. |E +)?)";

bool reports_assertion(const std::string& line) {
  static const RE2 exception(
      std::string(exception_prefix) + R"([\w.]*Assert(ion)?(Failed)?(Error|Exception)($|:| \[))",
      RE2::Latin1);
  static const RE2 other(R"(^E +assert )"                                     // pytest
                         R"(|^(\S.*[:.] '?)?[Aa]ssertion (`.*['`] )?failed)"  // C, Rust, Lua, .NET
                         R"(|^\S.*\([\w:]*Assertion\w*\)$)"                   // Ruby
                         R"(|^CONTEXT: .* at ASSERT$)",                       // PL/pgSQL
                         RE2::Latin1);
  return RE2::PartialMatch(line, exception) || RE2::PartialMatch(line, other);
}

bool reports_exception(const std::string& line) {
  static const RE2 exception(std::string(exception_prefix) + R"([\w.]*(Error|Exception)($|:| \[))",
                             RE2::Latin1);
  return line.starts_with("Traceback (") || RE2::PartialMatch(line, exception);
}

/// The message, or the source line, may stand before or after the line at `index`.
std::string assertion_text(std::span<const std::string> lines, std::size_t index) {
  static const RE2 source(R"(^\s+assert\b|^ERROR: )", RE2::Latin1);
  static const RE2 end_of_message(R"(^\s+at |^note: )", RE2::Latin1);
  std::string text = lines[index];
  if (text.find(':') == std::string::npos || text.starts_with("CONTEXT:")) {
    for (std::size_t before = index; before-- > 0 && index - before <= 2;) {
      if (RE2::PartialMatch(lines[before], source)) return lines[before];
    }
  }
  if (!text.ends_with(':') && !text.ends_with("failed")) return text;

  for (const std::string& line : lines.subspan(index + 1)) {
    if (RE2::PartialMatch(line, end_of_message)) break;
    text += " " + line;
  }
  return text;
}

}  // namespace

std::optional<std::string> failed_assertion_in(std::span<const std::string> lines) {
  for (std::size_t index = lines.size(); index-- > 0;) {
    if (reports_assertion(lines[index]))
      return one_line(assertion_text(lines, index), assertion_bytes_max);
    if (reports_exception(lines[index])) break;
  }
  return std::nullopt;
}

}  // namespace faultline::harness
