// YAML and JSON as a plain tree, in which aliases and merge keys are resolved. Only yaml.cc
// includes the library (docs/internals/design/libraries.md#yaml-cpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/broker/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// A scalar has `text`. A map or a sequence has `children`, and each child of a map has a `key`.
struct YamlNode {
  std::string key{};
  std::string text{};
  std::vector<YamlNode> children{};
  std::size_t line = 0;  // Line numbers start at 1. The value 0 means that the node is absent.
  bool is_null = false;
  std::string tag{};  // For example "!reset". Empty without a tag of the file's own.

  /// Returns the child with this key, or an absent node.
  const YamlNode& operator[](std::string_view child_key) const;
  bool exists() const { return line > 0; }
};

/// Returns: the documents that are not empty. Errors: invalid_argument, also if aliases make the
/// tree too large or too deep.
Result<std::vector<YamlNode>> parse_yaml(std::string_view name, std::string_view text);

/// Returns each value below `node` as a statement without a scope. The statement's name is the
/// dotted path of keys. An item with `name` and `value` becomes one statement, and so does each
/// NAME=VALUE in a list or in a multi-line text.
std::vector<Statement> all_statements(const YamlNode& node);

/// Reads a number of servers. Returns: `absent` if the node is absent. Errors: invalid_argument,
/// for example for a placeholder.
Result<std::int64_t> count_in(std::string_view name, const YamlNode& node, std::int64_t absent);

}  // namespace faultline::harness::assess
