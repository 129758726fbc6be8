#include "app/project/variables.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t value_bytes_max = 1 << 20;
constexpr std::size_t nesting_max = 16;

std::string_view variable_name_at(std::string_view text) {
  const auto is_of_name = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '_';
  };
  if (text.empty() || std::isdigit(static_cast<unsigned char>(text.front())) != 0) return {};
  return {text.begin(), std::ranges::find_if_not(text, is_of_name)};
}

/// Requires: `text` begins with "${". Returns the index of the matching brace.
Result<std::size_t> closing_brace_in(std::string_view text) {
  std::size_t depth = 0;
  for (std::size_t index = 1; index < text.size() && depth <= nesting_max; ++index) {
    if (text[index] == '{') ++depth;
    if (text[index] == '}' && --depth == 0) return index;
  }
  return Error(Errc::invalid_argument, "a ${ has no }. Write $$ for a dollar sign");
}

/// `inside` is a name, with an optional operator and its text.
Result<std::string> value_of_variable(std::string_view inside, const Variables& variables,
                                      std::set<std::string>* unset) {
  const std::string name(variable_name_at(inside));
  std::string_view rest = inside.substr(name.size());
  const bool needs_text = rest.size() > 1 && rest.front() == ':';
  if (needs_text) rest.remove_prefix(1);
  if (name.empty() || (!rest.empty() && rest.find_first_of("-?+") != 0))
    return Error(Errc::invalid_argument, "expected ${NAME}, ${NAME:-DEFAULT} or ${NAME:?MESSAGE}");

  const auto found = variables.find(name);
  const bool is_set = found != variables.end() && !(needs_text && found->second.empty());
  if (rest.starts_with('+')) return interpolate(is_set ? rest.substr(1) : "", variables, unset);
  if (is_set) return found->second;
  if (rest.starts_with('-')) return interpolate(rest.substr(1), variables, unset);
  if (rest.starts_with('?'))
    return Error(Errc::invalid_argument, fmt::format("the variable {} is required{}{}", name,
                                                     rest.size() > 1 ? ": " : "", rest.substr(1)));
  if (unset != nullptr) unset->insert(name);
  return std::string();
}

/// Removes a quoted value from `rest`, which may span lines. Returns nothing if it has no end.
std::optional<std::string> take_quoted(std::string_view& rest) {
  const char quote = rest.front();
  std::string value;
  for (std::size_t index = 1; index < rest.size(); ++index) {
    if (rest[index] == quote) {
      rest.remove_prefix(index + 1);
      return value;
    }

    const char next = rest[index] == '\\' && index + 1 < rest.size() ? rest[index + 1] : '\0';
    const std::size_t escape = quote == '"' ? std::string_view("nrt\\$").find(next) : rest.npos;
    if (next == quote) {
      value += rest[++index];
    } else if (escape != rest.npos) {
      constexpr const char* meanings[] = {"\n", "\r", "\t", "\\", "$$"};
      value += meanings[escape];
      ++index;
    } else {
      value += rest[index];
    }
  }
  return std::nullopt;
}

std::string_view take_rest_of_line(std::string_view& rest) {
  const std::string_view line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  return line;
}

}  // namespace

Result<std::string> interpolate(std::string_view text, const Variables& variables,
                                std::set<std::string>* unset) {
  std::string result;
  while (!text.empty()) {
    std::size_t taken = 1;
    if (text.starts_with("${")) {
      taken = TRY(closing_brace_in(text)) + 1;
      result += TRY(value_of_variable(text.substr(2, taken - 3), variables, unset));
    } else if (const std::string_view name =
                   text.front() == '$' ? variable_name_at(text.substr(1)) : "";
               !name.empty()) {
      taken += name.size();
      result += TRY(value_of_variable(name, variables, unset));
    } else {
      result += text.front();
      if (text.starts_with("$$")) taken = 2;
    }
    text.remove_prefix(taken);
    if (result.size() > value_bytes_max) return Error(Errc::too_large, "the value exceeds 1 MiB");
  }
  return result;
}

bool has_variable(std::string_view text) {
  static const RE2 reference(R"((?:^|[^$])(?:\$\$)*\$[{A-Za-z_])", RE2::Latin1);
  return RE2::PartialMatch({text.data(), text.size()}, reference);
}

Result<Variables> parse_env_file(const std::string& file, std::string_view text,
                                 const Variables& known) {
  static const RE2 beginning(R"([ \t]*(?:export +)?([\w.\[\]-]+)[ \t]*(?:([=:])[ \t]*|\r?(?m:$)))",
                             RE2::Latin1);
  Variables own;
  Variables visible = known;
  std::size_t bytes = 0;
  std::string_view rest = text.substr(text.starts_with("\xef\xbb\xbf") ? 3 : 0);
  while (!rest.empty()) {
    const std::size_t offset = text.size() - rest.size();
    const auto problem = [&](const std::string& message) {
      return Error(Errc::invalid_argument,
                   fmt::format("{}:{}: {}", file,
                               std::ranges::count(text.substr(0, offset), '\n') + 1, message));
    };

    std::string name;
    std::string separator;
    re2::StringPiece unread(rest.data(), rest.size());
    if (!RE2::Consume(&unread, beginning, &name, &separator)) {
      const std::string_view line = without_blanks(take_rest_of_line(rest));
      if (!line.empty() && line.front() != '#') return problem("expected NAME=VALUE");
      continue;
    }

    rest.remove_prefix(rest.size() - unread.size());
    const bool is_literal = rest.starts_with('\'');
    const bool is_quoted = is_literal || rest.starts_with('"');
    std::optional<std::string> value = is_quoted ? take_quoted(rest) : "";
    if (!value) return problem("the quote has no end");
    const std::string_view line = take_rest_of_line(rest);
    if (!is_quoted) value = without_blanks(line.substr(0, line.find(" #")));
    if (separator.empty()) {
      if (known.contains(name)) own[name] = known.at(name);
      continue;
    }

    const Result<std::string> filled = is_literal ? *value : interpolate(*value, visible);
    if (!filled) return problem(filled.error().detail);
    bytes += filled->size();
    if (bytes > 16 * value_bytes_max) return problem("the values exceed 16 MiB");
    own[name] = *filled;
    if (!known.contains(name)) visible[name] = *filled;
  }
  return own;
}

}  // namespace faultline::harness
