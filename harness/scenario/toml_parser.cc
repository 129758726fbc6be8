#include "harness/scenario/toml_parser.h"

// Version 3.3 asserts that the name in a header such as `[!` is well formed, although its next
// lines report that as a syntax error.
#define TOML_ASSERT(condition) static_cast<void>(0)
#include <toml++/toml.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <string>
#include <variant>

namespace faultline::harness {
namespace {

// Each dot in a key nests another table, and the TOML library recurses into each table. So limiting
// the line length limits the stack depth. The library itself limits nested brackets to 256.
constexpr std::size_t max_line_bytes = 4096;

// A file with more syntax errors than this is assumed not to be TOML.
constexpr std::size_t max_syntax_errors = 10;

Position position_of(const toml::source_region& source) {
  return {source.begin.line, source.begin.column};
}

Node convert(const toml::node& source);

Node convert_table(const toml::table& source) {
  Node node;
  for (const auto& [key, value] : source)
    node.entries.push_back({std::string(key.str()), convert(value), position_of(key.source())});
  return node;
}

Node convert(const toml::node& source) {
  Node node;
  if (const auto* table = source.as_table()) {
    node = convert_table(*table);
  } else if (const auto* array = source.as_array()) {
    node.kind = Node::Kind::array;
    for (const toml::node& item : *array) node.items.push_back(convert(item));
  } else if (const auto* text = source.as_string()) {
    node.kind = Node::Kind::text;
    node.text = text->get();
  } else if (const auto* integer = source.as_integer()) {
    node.kind = Node::Kind::integer;
    node.number = integer->get();
  } else if (const auto* boolean = source.as_boolean()) {
    node.kind = Node::Kind::boolean;
    node.number = boolean->get() ? 1 : 0;
  } else {
    node.kind = source.is_floating_point() ? Node::Kind::floating : Node::Kind::date;
  }

  node.at = position_of(source.source());
  return node;
}

struct SyntaxError {
  Position at;
  std::string message;
};

std::variant<Node, SyntaxError> parse_all(std::string_view text) {
  try {
    return convert_table(toml::parse(text));
  } catch (const toml::parse_error& error) {
    constexpr std::string_view preface = "Error while parsing ";
    std::string_view message = error.description();
    if (message.starts_with(preface)) message.remove_prefix(preface.size());
    return SyntaxError{position_of(error.source()), std::string(message)};
  }
}

bool is_toml(std::string_view text) { return std::holds_alternative<Node>(parse_all(text)); }

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

// The text of a file from which statements can be removed. Removed lines become blank, so that all
// other lines keep their numbers.
class Statements {
 public:
  explicit Statements(std::string_view text) : text_(text), lines_{0} {
    for (std::size_t i = 0; i < text.size(); ++i) {
      if (text[i] == '\n') lines_.push_back(i + 1);
    }
    lines_.push_back(text.size());
  }

  const std::string& text() const { return text_; }
  std::size_t line_count() const { return lines_.size() - 1; }
  /// Line numbers start at 0 in this class.
  std::string_view line(std::size_t number) const { return trimmed(between(number, number + 1)); }

  /// Removes the statement that stops the parser at `line`. Returns the statement's first line, or
  /// nothing if the statement cannot be identified.
  std::optional<std::size_t> leave_out(std::size_t line) {
    std::size_t first = begin_of(std::min(line, line_count() - 1));
    // The parser detects an unclosed array only in the next statement.
    if (first > 0 && !is_toml(between(0, first))) first = begin_of(first - 1);
    if (first > 0 && !is_toml(between(0, first))) return std::nullopt;

    const bool is_head = this->line(first).starts_with('[');
    std::size_t end = first + 1;
    // A table's values are removed with its header, because they would otherwise belong to the
    // previous table.
    while (end < line_count() &&
           !(is_head ? this->line(end).starts_with('[') && begins(end) : begins(end)))
      ++end;

    bool any = false;
    for (std::size_t i = lines_[first]; i < lines_[end]; ++i) {
      if (text_[i] == '\n' || text_[i] == ' ') continue;
      text_[i] = ' ';
      any = true;
    }
    return any ? std::optional(first) : std::nullopt;
  }

 private:
  std::string_view between(std::size_t first, std::size_t end) const {
    return std::string_view(text_).substr(lines_[first], lines_[end] - lines_[first]);
  }
  // Returns the first line of the statement that contains `line`.
  std::size_t begin_of(std::size_t line) const {
    while (line > 0 && !begins(line)) --line;
    return line;
  }
  // Returns whether the line begins a statement, rather than continuing an array.
  bool begins(std::size_t number) const {
    const std::string_view text = line(number);
    if (text.empty()) return false;
    if (text.front() == '[') return text.find(',') == std::string_view::npos;
    if (text.front() == '"' || text.front() == '\'') {
      const std::size_t end = text.find(text.front(), 1);
      return end != std::string_view::npos && trimmed(text.substr(end + 1)).starts_with('=');
    }
    return std::isalpha(static_cast<unsigned char>(text.front())) != 0 || text.front() == '_' ||
           text.front() == '=';
  }

  std::string text_;
  // The start offset of each line, followed by the end offset of the text.
  std::vector<std::size_t> lines_;
};

// Returns a hint if the line has an unquoted value, such as `every = 10ms`, which is the most
// common mistake. Otherwise returns an empty string.
std::string missing_quotes_hint(std::string_view line) {
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) return {};
  const std::string_view value =
      trimmed(line.substr(equals + 1, line.find('#', equals) - equals - 1));
  if (value.empty() || value.find_first_of(" \t\"'[]{}=,") != std::string_view::npos ||
      parse_toml_value(value))
    return {};
  if (value == "True" || value == "False")
    return value == "True" ? "; did you mean true?" : "; did you mean false?";
  return "; did you mean " + quote_text(value) + ", in quotes?";
}

// Returns the number of the first line that is too long, or 0 if there is none.
std::uint32_t overlong_line(std::string_view text) {
  for (std::uint32_t line = 1; !text.empty(); ++line) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    if (end > max_line_bytes) return line;
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return 0;
}

}  // namespace

ParsedToml parse_toml(std::string_view text) {
  ParsedToml parsed;
  if (const std::uint32_t line = overlong_line(text); line != 0) {
    parsed.problems.push_back(
        {{line, 1}, {}, "expected a line of at most " + std::to_string(max_line_bytes) + " bytes"});
    return parsed;
  }

  Statements statements(text);
  while (parsed.problems.size() < max_syntax_errors) {
    std::variant<Node, SyntaxError> result = parse_all(statements.text());
    if (Node* root = std::get_if<Node>(&result)) {
      parsed.root = std::move(*root);
      return parsed;
    }

    auto& [at, message] = std::get<SyntaxError>(result);
    const std::size_t line = at.line == 0 ? 0 : at.line - 1;
    if (line < statements.line_count()) message += missing_quotes_hint(statements.line(line));
    const std::optional<std::size_t> first = statements.leave_out(line);
    if (first && *first < line) message += ", in what begins at line " + std::to_string(*first + 1);
    parsed.problems.push_back({at, {}, std::move(message)});
    if (!first) return parsed;
  }
  return parsed;
}

std::optional<Node> parse_toml_value(std::string_view text) {
  if (text.size() > max_line_bytes) return std::nullopt;
  std::variant<Node, SyntaxError> parsed = parse_all("value = " + std::string(text));
  Node* root = std::get_if<Node>(&parsed);
  if (root == nullptr || root->entries.size() != 1) return std::nullopt;
  return std::move(root->entries.front().value);
}

}  // namespace faultline::harness
