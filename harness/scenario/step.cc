#include "harness/scenario/step.h"

#include <algorithm>

namespace faultline::harness {

void read_value(const Source& source, ScenarioStep& step) {
  if (source.node.kind != Node::Kind::table)
    return source.expected(R"(a table, such as { do = "heal" })");
  step.arguments = source.node;
  std::erase_if(step.arguments.entries, [](const Node::Entry& one) { return one.key == "do"; });
  if (const Node* kind = source.node.find("do"))
    return read_value(source.below("do", *kind), step.kind);
  source.problems.unreadable(path_below(source.path, "do"), source.node.at, "missing");
}

Node node_of(const ScenarioStep& step) {
  Node table = step.arguments;
  table.entries.insert(table.entries.begin(), {"do", node_of(step.kind)});
  return table;
}

std::string step_text(const ScenarioStep& step) {
  std::string text = quote_key(step.kind);
  for (const auto& [key, value, at] : step.arguments.entries) {
    text += " " + quote_key(key) + "=" +
            (value.kind == Node::Kind::text ? quote_key(value.text) : value_text(value));
  }
  return text;
}

}  // namespace faultline::harness
