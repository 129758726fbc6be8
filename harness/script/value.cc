#include "harness/script/value.h"

#include <algorithm>

#include "base/text.h"

namespace faultline::harness::script {
namespace {

using Kind = Value::Kind;

class ValueParser {
 public:
  explicit ValueParser(std::string_view text) : rest_(text) {}

  /// Parses items up to the character `closer`, where '\0' means the end of the text.
  Result<Value> items(Kind kind, char closer) {
    Value all{kind};
    while (next() != closer) {
      const std::string_view word = rest_.substr(0, rest_.find_first_of(delimiters));
      const bool is_named = rest_.substr(word.size()).starts_with('=');
      if (is_named) rest_.remove_prefix(word.size() + 1);
      all.items.push_back(named(is_named ? word : "", TRY(alternatives())));
    }
    take(closer);
    return all;
  }

 private:
  static constexpr std::string_view delimiters = " {}[]=|\"";

  // Expands a dotted name, so that "a.b=1" becomes "a={b=1}".
  static Value named(std::string_view path, Value value) {
    const std::size_t dot = path.find('.');
    if (dot != std::string_view::npos)
      value = {Kind::record, "", {named(path.substr(dot + 1), std::move(value))}};
    value.name = path.substr(0, dot);
    return value;
  }

  char next() {
    rest_ = without_blanks(rest_);
    return rest_.empty() ? '\0' : rest_.front();
  }

  bool take(char wanted) {
    if (rest_.empty() || rest_.front() != wanted) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string word() {
    const std::string_view taken = rest_.substr(0, rest_.find_first_of(delimiters));
    rest_.remove_prefix(taken.size());
    return std::string(taken);
  }

  Result<Value> alternatives() {
    Value all{Kind::any_of, "", {TRY(single())}};
    while (take('|')) all.items.push_back(TRY(single()));
    return all.items.size() == 1 ? all.items.front() : all;
  }

  Result<Value> single() {
    if (take('!')) return Value{Kind::negation, "", {TRY(single())}};
    if (take('?')) return Value{Kind::capture, word()};
    if (take('{')) return items(Kind::record, '}');
    if (take('[')) return items(Kind::list, ']');
    if (take('"')) return quoted();
    std::string text = word();
    if (text.empty())
      return Error(Errc::malformed, "expected a value at '" + std::string(rest_) + "'");
    return text == "null" ? Value{Kind::null} : Value::of(std::move(text));
  }

  // Parses a quoted string. ^A is the byte 1, ^@ is the byte 0, and "ab"*3 is "ababab".
  Result<Value> quoted() {
    std::string text;
    while (!take('"')) {
      const bool is_control = take('^');
      if (rest_.empty()) return Error(Errc::malformed, "a string has no closing quote");
      text += is_control ? static_cast<char>(rest_.front() - '@') : rest_.front();
      rest_.remove_prefix(1);
    }

    const std::optional<int> times = take('*') ? integer_value<int>(word()) : 1;
    if (!times) return Error(Errc::malformed, "expected a number after '*'");
    Value repeated = Value::of("");
    for (int i = 0; i < *times; ++i) repeated.text += text;
    return repeated;
  }

  std::string_view rest_;
};

// Each pattern consumes the first item that it matches.
bool matches_in_any_order(const std::vector<Value>& patterns, std::vector<Value> items,
                          Variables& variables) {
  for (const Value& pattern : patterns) {
    const auto found = std::ranges::find_if(
        items, [&](const Value& item) { return matches(pattern, item, variables); });
    if (found == items.end()) return false;
    items.erase(found);
  }
  return items.empty();
}

std::string joined(const std::vector<Value>& items, std::string_view separator) {
  std::string text;
  for (const Value& item : items)
    text.append(text.empty() ? "" : separator)
        .append(item.name.empty() ? "" : item.name + "=")
        .append(to_string(item));
  return text;
}

}  // namespace

Value Value::list_of(const std::vector<std::string>& texts) {
  Value list{Kind::list};
  for (const std::string& one : texts) list.items.push_back(of(one));
  return list;
}

const Value* Value::find(std::string_view field) const {
  const auto found = std::ranges::find(items, field, &Value::name);
  return found == items.end() ? nullptr : &*found;
}

std::string Value::text_of(std::string_view field, std::string_view otherwise) const {
  const Value* const found = find(field);
  return found != nullptr ? found->text : std::string(otherwise);
}

std::int64_t Value::number_of(std::string_view field, std::int64_t otherwise) const {
  return integer_value<std::int64_t>(text_of(field)).value_or(otherwise);
}

std::vector<Value> Value::as_list() const {
  return kind == Kind::list ? items : std::vector{*this};
}

void Value::add(std::string field, Value value) {
  value.name = std::move(field);
  items.push_back(std::move(value));
}

Result<Value> parse_fields(std::string_view text) {
  return ValueParser(text).items(Kind::record, '\0');
}

bool matches(const Value& pattern, const Value& value, Variables& variables) {
  const auto fits_value = [&](const Value& one) { return matches(one, value, variables); };
  switch (pattern.kind) {
    case Kind::any_of: return std::ranges::any_of(pattern.items, fits_value);
    case Kind::negation: return !fits_value(pattern.items.front());
    case Kind::list:
      return value.kind == Kind::list &&
             matches_in_any_order(pattern.items, value.items, variables);
    case Kind::capture: variables[pattern.text] = to_string(value); return true;
    default: break;
  }

  // Any other pattern matches a list if it matches at least one item.
  if (value.kind == Kind::list)
    return std::ranges::any_of(
        value.items, [&](const Value& item) { return matches(pattern, item, variables); });
  return value.kind == pattern.kind && value.text == pattern.text &&
         std::ranges::all_of(pattern.items, [&](const Value& field) {
           const Value* const found = value.find(field.name);
           return found != nullptr && matches(field, *found, variables);
         });
}

std::string to_string(const Value& value) {
  switch (value.kind) {
    case Kind::null: return "null";
    case Kind::list: return "[" + joined(value.items, " ") + "]";
    case Kind::record: return "{" + joined(value.items, " ") + "}";
    case Kind::any_of: return joined(value.items, "|");
    case Kind::negation: return "!" + to_string(value.items.front());
    case Kind::capture: return "?" + value.text;
    case Kind::text: break;
  }
  std::string escaped;
  for (const char c : value.text) {
    const auto byte = static_cast<std::uint8_t>(c);
    const bool is_escaped = byte < ' ' || byte == UINT8_MAX || c == '"';
    escaped += is_escaped ? std::string{'^', static_cast<char>(byte + '@')} : std::string(1, c);
  }
  const bool is_word = !escaped.empty() && escaped == value.text &&
                       escaped.find_first_of(" {}[]=|") == std::string::npos;
  return is_word ? escaped : '"' + escaped + '"';
}

}  // namespace faultline::harness::script
