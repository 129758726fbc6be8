#include "cli/testing/drive/step_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/sort.h"

namespace faultline::cli {
namespace {

using harness::Node;

nlohmann::ordered_json json_of_node(const Node& node) {
  nlohmann::ordered_json json = nlohmann::ordered_json::object();
  switch (node.kind) {
    case Node::Kind::integer: return node.number;
    case Node::Kind::boolean: return node.number != 0;
    case Node::Kind::floating:
      json = nlohmann::ordered_json::parse(node.text, nullptr, false);
      return json.is_number() ? json : nlohmann::ordered_json(node.text);
    case Node::Kind::text:
    case Node::Kind::date: return node.text;
    case Node::Kind::array:
      json = nlohmann::ordered_json::array();
      for (const Node& item : node.items) json.push_back(json_of_node(item));
      return json;
    case Node::Kind::table: break;
  }
  for (const Node::Entry& entry : node.entries) json[entry.key] = json_of_node(entry.value);
  return json;
}

Result<Node> node_of_json(const nlohmann::ordered_json& json, const std::string& path) {
  if (json.is_string()) return harness::node_of(json.get<std::string>());
  if (json.is_boolean()) return harness::node_of(json.get<bool>());
  if (json.is_null()) return Error(Errc::invalid_argument, path + ": expected a value, got null");
  if (json.is_number_unsigned() && json.get<std::uint64_t>() > INT64_MAX)
    return Error(Errc::invalid_argument, path + ": the number is too large");
  if (json.is_number_integer()) return harness::node_of(json.get<std::int64_t>());

  Node node;
  if (json.is_number()) {
    node.kind = Node::Kind::floating;
    node.text = json.dump();
  } else if (json.is_array()) {
    node.kind = Node::Kind::array;
    for (const auto& item : json)
      node.items.push_back(TRY(node_of_json(item, harness::item_path(path, node.items.size()))));
  } else {
    for (const auto& [key, value] : json.items()) {
      if (value.is_null()) continue;
      Node read = TRY(node_of_json(value, harness::path_below(path, key)));
      node.entries.push_back({key, std::move(read)});
    }
    sort_range(node.entries, {}, &Node::Entry::key);
  }
  return node;
}

}  // namespace

nlohmann::ordered_json step_json(const harness::ScenarioStep& step) {
  return json_of_node(node_of(step));
}

Result<harness::ScenarioStep> step_in_json(const nlohmann::ordered_json& json) {
  const Node node = TRY(node_of_json(json, "step"));
  harness::Problems problems;
  harness::ScenarioStep step;
  read_value({problems, node, "step"}, step);
  if (problems.count() == 0) return step;
  const harness::Problem problem = std::move(problems).take().front();
  return Error(Errc::invalid_argument, problem.path + ": " + problem.message);
}

nlohmann::ordered_json performed_json(const harness::PerformedStep& performed) {
  const harness::StepOutcome outcome = performed.outcome.value_or(harness::StepOutcome());
  return {{"outcome", performed.outcome ? harness::name_of(outcome.kind) : "started"},
          {"value", json_of_node(outcome.value)},
          {"error", outcome.error},
          {"at_ns", performed.at.count()}};
}

}  // namespace faultline::cli
