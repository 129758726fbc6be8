#include "harness/scenario/document.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/names/printable.h"
#include "base/utf8.h"

namespace faultline::harness {
namespace {

// A long array has a line for each item.
std::string value_lines(const Node& node) {
  constexpr std::size_t one_line_bytes_max = 1000;
  std::string text = value_text(node);
  const bool fits = text.size() <= one_line_bytes_max && !has_tables(node);
  if (node.kind != Node::Kind::array || fits) return text;

  text = "[\n";
  for (const Node& item : node.items) text += "  " + value_lines(item) + ",\n";
  return text + "]";
}

void add_toml(const Node& table, const std::string& path, std::string& text,
              const Node* listed = nullptr) {
  const auto is_value = [&](const Node& node) { return !has_tables(node) || &node == listed; };
  for (const Node::Entry& entry : table.entries) {
    if (is_value(entry.value))
      text += quote_key(entry.key) + " = " + value_lines(entry.value) + "\n";
  }
  for (const Node::Entry& entry : table.entries) {
    if (is_value(entry.value)) continue;
    const std::string below = (path.empty() ? "" : path + ".") + quote_key(entry.key);
    if (entry.value.kind == Node::Kind::table)
      add_toml(entry.value, below, text += "\n[" + below + "]\n");
    for (const Node& item : entry.value.items)
      add_toml(item, below, text += "\n[[" + below + "]]\n");
  }
}

}  // namespace

bool Node::operator==(const Node& other) const {
  const auto same = [](const Entry& a, const Entry& b) {
    return a.key == b.key && a.value == b.value;
  };
  return kind == other.kind && text == other.text && number == other.number &&
         items == other.items && std::ranges::equal(entries, other.entries, same);
}

bool has_tables(const Node& node) {
  const auto is_table = [](const Node& one) { return one.kind == Node::Kind::table; };
  return is_table(node) || (!node.items.empty() && std::ranges::all_of(node.items, is_table));
}

std::string value_text(const Node& node) {
  if (node.kind == Node::Kind::text) return quote_text(node.text);
  if (node.kind == Node::Kind::boolean) return node.number != 0 ? "true" : "false";
  if (node.kind == Node::Kind::floating) return node.text;
  std::string text;
  if (node.kind == Node::Kind::table) {
    for (const Node::Entry& entry : node.entries)
      text += (text.empty() ? "" : ", ") + quote_key(entry.key) + " = " + value_text(entry.value);
    return "{" + text + "}";
  }
  if (node.kind != Node::Kind::array) return std::to_string(node.number);
  for (const Node& item : node.items) text += (text.empty() ? "" : ", ") + value_text(item);
  return "[" + text + "]";
}

std::string plain_text(const Node& node) {
  return node.kind == Node::Kind::text ? node.text : value_text(node);
}

std::string toml_text(const Node& root) {
  std::string text;
  add_toml(root, "", text);
  return text;
}

std::string toml_text(const Node& root, std::string_view listed_key) {
  std::string text;
  add_toml(root, "", text, root.find(listed_key));
  return text;
}

std::string toml_comment(std::string_view text) {
  if (text.ends_with('\n')) text.remove_suffix(1);
  std::string comment;
  for (const auto line : std::views::split(text, '\n'))
    comment += line.empty() ? "\n" : "# " + printable(std::string_view(line)) + "\n";
  return comment;
}

const Node* Node::find(std::string_view key) const {
  for (const Entry& entry : entries) {
    if (entry.key == key) return &entry.value;
  }
  return nullptr;
}

Node* Node::find(std::string_view key) { return const_cast<Node*>(std::as_const(*this).find(key)); }

std::string_view to_string(Node::Kind kind) {
  switch (kind) {
    case Node::Kind::text: return "a text";
    case Node::Kind::integer: return "an integer";
    case Node::Kind::boolean: return "a boolean";
    case Node::Kind::floating: return "a floating-point number";
    case Node::Kind::date: return "a date or time";
    case Node::Kind::array: return "an array";
    case Node::Kind::table: return "a table";
  }
  return "?";
}

std::string to_string(const Problem& problem, std::string_view file) {
  std::string text(file);
  if (!problem.setting.empty()) {
    text = "--set " + problem.setting;
  } else if (problem.at.line != 0) {
    text += ":" + std::to_string(problem.at.line) + ":" + std::to_string(problem.at.column);
  }
  text += ": ";
  // The text of a --set option already contains the path, although perhaps without the quotes that
  // the file uses.
  std::string unquoted = problem.path;
  std::erase(unquoted, '"');
  if (!unquoted.empty() && !problem.setting.starts_with(unquoted)) text += problem.path + ": ";
  return text + problem.message;
}

std::string quote_text(std::string_view text) {
  std::string quoted = "\"";
  for (std::size_t bytes = 0; !text.empty(); text.remove_prefix(std::max<std::size_t>(bytes, 1))) {
    bytes = utf8_character_bytes(text);
    const char c = text.front();
    if (bytes == 0) {
      quoted += "\uFFFD";
    } else if (c == '"' || c == '\\') {
      quoted += '\\';
      quoted += c;
    } else if (c == '\n') {
      quoted += "\\n";
    } else if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
      constexpr std::string_view digits = "0123456789abcdef";
      quoted += "\\u00";
      quoted += digits[static_cast<unsigned char>(c) >> 4];
      quoted += digits[static_cast<unsigned char>(c) & 15];
    } else {
      quoted += text.substr(0, bytes);
    }
  }
  return quoted + "\"";
}

std::string quote_key(std::string_view key) {
  const bool bare = !key.empty() && std::all_of(key.begin(), key.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-';
  });
  return bare ? std::string(key) : quote_text(key);
}

}  // namespace faultline::harness
