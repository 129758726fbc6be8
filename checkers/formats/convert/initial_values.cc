#include "checkers/formats/convert/initial_values.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "checkers/formats/names.h"
#include "checkers/formats/operation_syntax.h"
#include "checkers/formats/read/form_parser.h"

namespace faultline::formats {

namespace {

// Parses all of `text` as one value. A bare word counts as a string, because a shell removes the
// quotes.
std::optional<Value> whole_form(std::string_view text, Arena& arena) {
  constexpr FormParser::Status done = FormParser::Status::done;
  for (const Notation notation : {Notation::json, Notation::edn}) {
    FormParser parser(notation, arena);
    parser.start(text, true);
    Value form;
    if (parser.skip() != done || parser.at_end() || parser.parse(form) != done) continue;
    if (parser.skip() != done || !parser.at_end()) continue;
    return arena.deep_copy(form.kind() == Kind::symbol ? Value::text(form.text()) : form);
  }
  return std::nullopt;
}

// Parses "x=0,y=1" or "x=0 and y=1" into a map.
std::optional<Value> assignments(std::string_view text, Arena& arena) {
  std::vector<Value> entries;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find_first_of(", \t\r"));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    if (word.empty() || word == "and") continue;
    const std::size_t equals = word.find('=');
    if (equals == std::string_view::npos) return std::nullopt;
    const std::optional<Value> key = whole_form(word.substr(0, equals), arena);
    const std::optional<Value> content = whole_form(word.substr(equals + 1), arena);
    if (!key || !content) return std::nullopt;
    entries.insert(entries.end(), {*key, *content});
  }
  if (entries.empty()) return std::nullopt;
  return Value::items(arena.copy(entries), Kind::map);
}

std::optional<Value> statement_of(std::string_view text, Arena& arena) {
  const std::optional<Value> map = assignments(text, arena);
  return map ? map : whole_form(text, arena);
}

}  // namespace

Result<InitialValues> InitialValues::parse(std::string_view text) {
  Arena arena;
  const std::optional<Value> statement = statement_of(text, arena);
  if (!statement && text.find_first_of("{[(\"=") != std::string_view::npos)
    return Error(Errc::invalid_argument,
                 "expected one value for all keys, such as 0, or one for each, such as x=0,y=1");
  InitialValues initial;
  initial.add(Value(), statement.value_or(Value::text(text)));
  initial.given_ = true;
  return initial;
}

void InitialValues::add(const Value& key, const Value& statement) {
  if (given_ || statement.is_nil()) return;
  const Value kept = arena_.deep_copy(statement);
  if (!key.is_nil()) {
    by_key_[plain_text(key)] = kept;
  } else if (kept.is_map()) {
    for (std::size_t i = 0; i + 1 < kept.items().size(); i += 2)
      by_key_[plain_text(kept.items()[i])] = kept.items()[i + 1];
  } else {
    of_all_ = kept;
  }
}

Result<bool> InitialValues::read(const Event& event, const EventReader& reader) {
  if (section_ == Section::head) {
    add(Value(), reader.initial());
    section_ = Section::initial_values;
  }

  if (!states_initial_values(event)) {
    section_ = Section::operations;
    return false;
  }
  if (section_ == Section::operations || event.type == EventType::fail ||
      event.type == EventType::info)
    return reader.error(
        "an :init states initial values, so it must succeed before any other operation begins");
  const Target target = target_of(event, false);
  add(target.key, target.value);
  return true;
}

Value InitialValues::of(std::string_view key) const {
  const auto found = by_key_.find(key);
  return found == by_key_.end() ? of_all_ : found->second;
}

bool InitialValues::misses(std::span<const std::string> keys) const {
  return of_all_.is_nil() && !by_key_.empty() &&
         std::ranges::none_of(keys, [&](const std::string& key) { return by_key_.contains(key); });
}

std::string InitialValues::text() const {
  std::string text = of_all_.is_nil() ? "" : to_edn(of_all_);
  for (const auto& [key, content] : by_key_)
    text += (text.empty() ? "" : ", ") + key + "=" + to_edn(content);
  return given_ ? text : text + " (detected from the file)";
}

bool states_initial_values(const Event& event) {
  return event.f == "init" && !(event.value.is_sequence() &&
                                std::ranges::all_of(event.value.items(), &Value::is_sequence));
}

Value initial_values_in_comments(std::string_view text, Arena& arena) {
  constexpr std::string_view label = "; initial:";
  constexpr std::string_view phrase = "register with ";  // Knossos's histories use this phrase.
  while (text.starts_with(';')) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    std::optional<Value> statement;
    if (const std::size_t at = line.find(label); at != std::string_view::npos)
      statement = statement_of(line.substr(at + label.size()), arena);
    if (const std::size_t at = line.find(phrase); at != std::string_view::npos)
      statement = assignments(line.substr(at + phrase.size()), arena);
    if (statement) return *statement;
  }
  return {};
}

}  // namespace faultline::formats
