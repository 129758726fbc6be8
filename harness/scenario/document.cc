#include "harness/scenario/document.h"

#include <algorithm>
#include <utility>

namespace faultline::harness {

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
  // A setting names its value already, if perhaps without the quotes of the file.
  std::string unquoted = problem.path;
  std::erase(unquoted, '"');
  if (!unquoted.empty() && !problem.setting.starts_with(unquoted)) text += problem.path + ": ";
  return text + problem.message;
}

std::string quote_text(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') {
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
      quoted += c;
    }
  }
  return quoted + "\"";
}

std::string quote_key(std::string_view key) {
  const bool bare = !key.empty() && std::all_of(key.begin(), key.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
  });
  return bare ? std::string(key) : quote_text(key);
}

}  // namespace faultline::harness
