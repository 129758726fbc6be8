#include "app/trace/statement.h"

#include <cctype>

namespace faultline::harness {

std::vector<std::string> words_in(std::string_view text) {
  std::vector<std::string> words(1);
  for (const char letter : text) {
    const auto code = static_cast<unsigned char>(letter);
    if (std::isalnum(code) != 0 || letter == '-' || letter == '_') {
      words.back() += static_cast<char>(std::tolower(code));
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

std::string statement_of(const ServerCall& call) {
  if (call.kind == &request_kinds::tcp) return {};

  // The command and the key of Redis, or the method and the path, precede the values.
  const bool is_sql = harness::is_sql(*call.kind) && call.kind->purpose == Purpose::write;
  const std::size_t end =
      is_sql ? call.text.find_first_of("('") : call.text.find(' ', call.text.find(' ') + 1);
  std::string statement = call.server;
  for (const std::string& word : words_in(std::string_view(call.text).substr(0, end))) {
    if (word == "values" || word == "where") break;
    if (word.find_first_of("0123456789") == std::string::npos) statement += " " + word;
  }
  return statement;
}

}  // namespace faultline::harness
