#include "harness/scenario/aliases.h"

#include "checkers/rules.h"

namespace faultline::harness {
namespace {

/// Resolves the aliases in `node` recursively. `key` is the node's key or, for an array item, the
/// array's key.
void resolve_aliases_under(std::string_view key, Node& node) {
  const bool is_rule = key == "finding" || key == "also" || key == "tolerate";
  if (is_rule) node.text = current_rule_name(node.text);

  const bool is_probe = key == "when" || key == "release_when";
  if (is_probe && node.text == "damaged_log_mended") node.text = "damaged_log_repaired";

  for (Node& item : node.items) resolve_aliases_under(key, item);
  for (Node::Entry& entry : node.entries) {
    if (key == "branch" && entry.key == "calm") entry.key = "fault_free";
    resolve_aliases_under(entry.key, entry.value);
  }
}

}  // namespace

std::string current_rule_name(std::string_view name) {
  return std::string(name == "surprise" ? checkers::anomaly::unexpected_error : name);
}

void resolve_aliases(Node& root) { resolve_aliases_under("", root); }

}  // namespace faultline::harness
