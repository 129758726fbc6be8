#include "harness/scenario/values.h"

#include <algorithm>

#include "checkers/rules.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness {
namespace {

/// Returns whether `number` is within the limits, and reports a problem if it is not. `text_of`
/// formats a number in the notation of the file.
template <class TextOf>
bool is_within_limits(const Source& source, std::int64_t number, const std::string& got,
                      TextOf text_of) {
  const Limits& limits = source.limits;
  if (number >= limits.min && number <= limits.max) return true;
  const bool bounded = limits.max != std::numeric_limits<std::int64_t>::max();
  const std::string wanted = bounded ? "from " + text_of(limits.min) + " to " + text_of(limits.max)
                                     : "at least " + text_of(limits.min);
  source.complain("expected " + wanted + ", got " + got);
  return false;
}

/// Flattens nested tables into settings with dotted names. A `one_of` table counts as a single
/// value.
void add_settings(const Source& source, const Node& table, const std::string& prefix,
                  std::vector<std::pair<std::string, Source>>& settings) {
  for (const Node::Entry& entry : table.entries) {
    const std::string name = prefix + entry.key;
    if (entry.value.kind == Node::Kind::table && !entry.value.entries.empty() &&
        entry.value.find("one_of") == nullptr) {
      add_settings(source, entry.value, name + ".", settings);
    } else if (std::ranges::any_of(settings,
                                   [&](const auto& setting) { return setting.first == name; })) {
      source.problems.unreadable(path_below(source.path, name), entry.at, "stated twice");
    } else {
      settings.emplace_back(name, source.below(name, entry.value));
    }
  }
}

Node node_with(Node::Kind kind, std::int64_t number) {
  Node node;
  node.kind = kind;
  node.number = number;
  return node;
}

}  // namespace

void Source::complain(std::string message) const {
  problems.unreadable(path, node.at, std::move(message));
}

void Source::expected(const std::string& what) const {
  const bool is_shown = node.kind == Node::Kind::text || node.kind == Node::Kind::integer;
  complain("expected " + what + ", got " +
           (is_shown ? value_text(node) : std::string(to_string(node.kind))));
}

Source Source::item(std::size_t index) const {
  Source inner{problems, node.items[index], item_path(path, index), limits};
  problems.note_position(inner.path, inner.node.at);
  return inner;
}

Source Source::below(std::string_view key, const Node& value, const Limits& its_limits) const {
  Source inner{problems, value, path_below(path, key), its_limits};
  problems.note_position(inner.path, value.at);
  return inner;
}

bool Source::is_array() const {
  if (node.kind == Node::Kind::array) return true;
  expected(node.kind == Node::Kind::table ? "an array (of tables: in [[double brackets]])"
                                          : "an array");
  return false;
}

std::string Source::word() const {
  return node.kind == Node::Kind::integer ? std::to_string(node.number) : node.text;
}

std::optional<std::size_t> Source::one_of(const std::vector<std::string_view>& words) const {
  if (const auto found = std::ranges::find(words, word()); found != words.end())
    return static_cast<std::size_t>(found - words.begin());
  if (node.kind == Node::Kind::text) {
    complain(unknown_word("value", node.text, words));
    return std::nullopt;
  }
  std::string list;
  for (const std::string_view known : words) list += (list.empty() ? "" : ", ") + quote_text(known);
  expected("one of " + list);
  return std::nullopt;
}

std::vector<std::pair<std::string, Source>> Source::settings() const {
  std::vector<std::pair<std::string, Source>> settings;
  if (node.kind != Node::Kind::table) expected("a table");
  add_settings(*this, node, "", settings);
  return settings;
}

void read_value(const Source& source, std::string& value) {
  if (source.limits.may_be_list && source.node.kind == Node::Kind::array) {
    if (source.node.items.empty()) return source.complain("expected at least one name");
    std::vector<std::string> items;
    read_value({source.problems, source.node, source.path}, items);
    value.clear();
    for (const std::string& item : items) value += (value.empty() ? "" : ", ") + item;
    return;
  }

  if (source.node.kind != Node::Kind::text) return source.expected("a text");
  value = source.node.text;
  if (!source.limits.names_rule) return;
  if (std::string problem = checkers::misspelt(value); !problem.empty())
    source.complain(std::move(problem));
}

void read_value(const Source& source, bool& value) {
  if (source.node.kind != Node::Kind::boolean) return source.expected("true or false");
  value = source.node.number != 0;
}

// A number outside the limits is not stored, so that later checks can rely on the limits.
void read_value(const Source& source, std::int64_t& value) {
  std::optional<std::int64_t> number;
  if (source.node.kind == Node::Kind::integer) number = source.node.number;
  if (source.node.kind == Node::Kind::text) number = parse_size(source.node.text);
  if (!number) return source.expected("an integer, or a size such as \"64KiB\"");
  const auto text_of = [](std::int64_t limit) { return std::to_string(limit); };
  if (is_within_limits(source, *number, text_of(*number), text_of)) value = *number;
}

void read_value(const Source& source, std::uint64_t& value) {
  auto number = static_cast<std::int64_t>(value);
  read_value(source, number);
  value = static_cast<std::uint64_t>(number);
}

void read_value(const Source& source, Duration& value) {
  if (source.limits.may_be_forever && (source.word() == "forever" || source.word() == "end")) {
    value = forever;
    return;
  }

  const auto duration =
      source.node.kind == Node::Kind::text ? parse_duration(source.node.text) : std::nullopt;
  // The longest duration is written back as "forever".
  if (!duration || (*duration == forever && !source.limits.may_be_forever)) {
    return source.expected(std::string("a duration such as \"250ms\" or \"1m30s\"") +
                           (source.limits.may_be_forever ? ", or \"forever\"" : ""));
  }
  value = *duration;
  const auto text_of = [](std::int64_t limit) { return format_duration(Duration(limit)); };
  is_within_limits(source, value.count(), quote_text(source.node.text), text_of);
}

void read_value(const Source& source, Ratio& value) {
  std::optional<Ratio> ratio;
  if (source.node.kind == Node::Kind::text) ratio = parse_ratio(source.node.text);
  if (source.node.kind == Node::Kind::integer)
    ratio = parse_ratio(std::to_string(source.node.number));
  if (!ratio) return source.expected("a share such as \"1/200\" or \"0.5%\"");
  value = *ratio;
}

void read_value(const Source& source, ConfigText& value) {
  const Node& node = source.node;
  if (node.kind == Node::Kind::date || node.kind == Node::Kind::array ||
      node.kind == Node::Kind::table)
    return source.expected("a text, a number or a boolean");
  value.text = plain_text(node);
}

Node array_of(std::vector<Node> items) {
  Node node = node_with(Node::Kind::array, 0);
  node.items = std::move(items);
  return node;
}

Node node_of(std::string_view value) {
  Node node = node_with(Node::Kind::text, 0);
  node.text = value;
  return node;
}

Node node_of(bool value) { return node_with(Node::Kind::boolean, value ? 1 : 0); }
Node node_of(std::int64_t value) { return node_with(Node::Kind::integer, value); }
Node node_of(std::uint64_t value) { return node_of(static_cast<std::int64_t>(value)); }
Node node_of(Duration value) {
  return node_of(value == forever ? std::string("forever") : format_duration(value));
}
Node node_of(Ratio value) { return node_of(format_ratio(value)); }
Node node_of(const ConfigText& value) { return node_of(value.text); }

}  // namespace faultline::harness
