#include "app/trace/request_rows.h"

#include <re2/re2.h>

namespace faultline::harness {
namespace {

constexpr std::size_t shape_bytes_max = 60;

/// Returns the statement's verb and its first table, or else its first function.
std::string sql_shape_of(std::string text) {
  static const RE2 noise(R"((?is)'[^']*'?|/\*.*?\*/|["`]|^\s*begin\s*;|\bif (not )?exists\b)");
  static const RE2 first_word(R"((\w+))");
  static const RE2 table(R"((?i)\b(?:into|from|update|table|copy|execute)\s+([\w.]+))");
  static const RE2 function(R"(\s([\w.]+)\s*\()");

  RE2::GlobalReplace(&text, noise, "");
  std::string verb;
  std::string object;
  RE2::PartialMatch(text, first_word, &verb);
  for (char& letter : verb) letter = static_cast<char>(std::toupper(letter));
  if (!RE2::PartialMatch(text, table, &object)) RE2::PartialMatch(text, function, &object);
  return object.empty() ? verb : verb + " " + object;
}

}  // namespace

std::string shape_of(std::string_view text, bool is_sql) {
  static const RE2 value(R"([\w%-]*\d[\w%-]*)");

  const std::size_t end = std::min(text.find(' ', text.find(' ') + 1), text.find('?'));
  std::string shape = is_sql ? sql_shape_of(std::string(text)) : std::string(text.substr(0, end));
  // The digits in the name of a table are no data.
  if (!is_sql) RE2::GlobalReplace(&shape, value, "*");
  return shape.empty() ? "request" : shape.substr(0, shape_bytes_max);
}

std::string_view verb_of_row(std::string_view name) {
  const std::size_t prefix = name.rfind(": ");
  return name.substr(0, name.find(' ', prefix == std::string_view::npos ? 0 : prefix + 2));
}

}  // namespace faultline::harness
