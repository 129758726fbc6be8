// A TOML file as plain data with the position of every value, and the problems found in the file.
//
// toml_parser.h builds this small tree, setting.h changes it (`--set KEY=VALUE`), and fields.h
// reads it. Every error message can point at a line and a column.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::harness {

/// The 1-based position of a value. Line 0 means that the value came from a `--set` option.
/// `column` is then the number of that option, or 0 if it is unknown.
struct Position {
  std::uint32_t line = 0;
  std::uint32_t column = 0;

  auto operator<=>(const Position&) const = default;
};

struct Node {
  struct Entry;
  enum class Kind : std::uint8_t { text, integer, boolean, floating, date, array, table };

  Kind kind = Kind::table;
  Position at;
  std::string text;         // The value of a text node.
  std::int64_t number = 0;  // The value of an integer, or 0 or 1 for a boolean.
  std::vector<Node> items;  // The items of an array.
  /// The entries of a table. They are sorted by key if the table was parsed, and otherwise in the
  /// order of writing.
  std::vector<Entry> entries;
  // Only Fields::write() sets these, for the shrinker.
  bool is_list = false;   // The node is an array with any number of items, not a range.
  bool is_fixed = false;  // See Limits::fixed.

  const Node* find(std::string_view key) const;
  Node* find(std::string_view key);
  /// Compares the values and ignores their positions.
  bool operator==(const Node& other) const;
};

struct Node::Entry {
  std::string key;
  Node value;
  Position at{};  // The position of the key.
};

/// Returns a phrase such as "a text", for messages like "expected an integer, got a text".
std::string_view to_string(Node::Kind kind);

/// An error in a file. `path` names the value, for example "fault[2].restart_after".
struct Problem {
  Position at;
  std::string path;
  std::string message;
  std::string setting = {};  // The KEY=VALUE text, if a `--set` caused the problem.
};

/// Returns "FILE:LINE:COLUMN: path: message" or "--set KEY=VALUE: message".
std::string to_string(const Problem& problem, std::string_view file);

/// Returns whether the node is a table or an array of tables.
bool has_tables(const Node& node);
/// Returns the value in TOML syntax, on one line.
std::string value_text(const Node& node);
/// Like value_text(), but without quotes around a text.
std::string plain_text(const Node& node);
/// Returns a whole TOML file. In each table the values come before the subtables, as TOML requires.
std::string toml_text(const Node& root);
/// Like toml_text(), but the array of tables under `listed_key` has one line for each table.
std::string toml_text(const Node& root, std::string_view listed_key);
/// Returns the lines of `text` as comments, without the characters that TOML forbids there.
std::string toml_comment(std::string_view text);

/// Returns `key` in TOML syntax, quoted only if necessary.
std::string quote_key(std::string_view key);
/// Returns `text` as a quoted TOML string. TOML is UTF-8, so any other byte, which only a file name
/// or a variable can bring in, becomes U+FFFD.
std::string quote_text(std::string_view text);

}  // namespace faultline::harness
