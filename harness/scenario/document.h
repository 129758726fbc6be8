// A TOML file as plain data with the place of every value, and the problems found in it.
//
// toml_parser.h makes this small tree, setting.h changes it (`--set KEY=VALUE`), and fields.h reads it: every complaint can
// point at a line and a column.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::harness {

/// Where a value stands: 1-based. Line 0: it came with a `--set`, and `column` says with which of them; 0: unknown.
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
  std::string text;            // of a text
  std::int64_t number = 0;     // of an integer; of a boolean 0 or 1
  std::vector<Node> items;     // of an array
  std::vector<Entry> entries;  // of a table: sorted by key if it was parsed, else as they are written
  // Only Fields::write() sets these, for the shrinker.
  bool is_list = false;   // an array of any number of items, and no range
  bool is_fixed = false;  // Limits::fixed

  const Node* find(std::string_view key) const;
  Node* find(std::string_view key);
  /// Compares the values, and not their places.
  bool operator==(const Node& other) const;
};

struct Node::Entry {
  std::string key;
  Node value;
  Position at{};  // of the key
};

/// "a text", "an integer", as in "expected an integer, got a text".
std::string_view to_string(Node::Kind kind);

/// Something wrong with a file. `path` names the value: "fault[2].restart_after".
struct Problem {
  Position at;
  std::string path;
  std::string message;
  std::string setting = {};  // KEY=VALUE, if the problem came with a `--set`
};

/// "FILE:LINE:COLUMN: path: message", or "--set KEY=VALUE: message".
std::string to_string(const Problem& problem, std::string_view file);

/// Whether it is a table, or an array of tables.
bool has_tables(const Node& node);
/// The value as TOML has it. Requires: not has_tables().
std::string value_text(const Node& node);
/// The same, but a text has no quotes.
std::string plain_text(const Node& node);
/// A whole file. In each table the values come before the tables, as TOML demands.
std::string toml_text(const Node& root);

/// `key` as it is written in TOML: bare if that is possible, else in quotes.
std::string quote_key(std::string_view key);
/// `text` as a TOML string.
std::string quote_text(std::string_view text);

}  // namespace faultline::harness
