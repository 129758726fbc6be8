#include "harness/scenario/aliases.h"

#include <algorithm>

#include "checkers/rules.h"

namespace faultline::harness {
namespace {

/// If the table has both keys, the value of `old_key` wins, because a `--set` has added it.
void rename_key(Node& table, std::string_view old_key, std::string_view key) {
  if (table.find(old_key) == nullptr) return;

  std::erase_if(table.entries, [&](const Node::Entry& entry) { return entry.key == key; });
  std::ranges::find(table.entries, old_key, &Node::Entry::key)->key = key;
}

/// Resolves the aliases in `node` recursively. `key` is the node's key or, for an array item, the
/// array's key.
void resolve_aliases_under(std::string_view key, Node& node) {
  const bool is_rule = key == "finding" || key == "also" || key == "tolerate" || key == "forbid";
  if (is_rule) node.text = current_rule_name(node.text);

  const bool is_probe = key == "when" || key == "release_when";
  if (is_probe && node.text == "damaged_log_mended") node.text = "damaged_log_repaired";

  if (key == "branch") rename_key(node, "calm", "fault_free");

  for (Node& item : node.items) resolve_aliases_under(key, item);
  for (Node::Entry& entry : node.entries) {
    resolve_aliases_under(entry.key, entry.value);
  }
}

}  // namespace

std::string current_rule_name(std::string_view name) {
  return std::string(name == "surprise" ? checkers::anomaly::unexpected_error : name);
}

void resolve_aliases(Node& root) { resolve_aliases_under("", root); }

}  // namespace faultline::harness
