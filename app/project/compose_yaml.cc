#include "app/project/compose_yaml.h"

#include "harness/systems/broker/assess/input/yaml.h"

namespace faultline::harness {
namespace {

JsonValue json_of_yaml(const assess::YamlNode& node) {
  if (node.children.empty()) {
    const JsonValue plain = parse_json(node.text);
    return plain.is_number() || plain.is_boolean() ? plain : JsonValue(node.text);
  }
  JsonValue value;
  for (const assess::YamlNode& child : node.children)
    (node.children.front().key.empty() ? value.emplace_back() : value[child.key]) =
        json_of_yaml(child);
  return value;
}

}  // namespace

JsonValue yaml_as_json(std::string_view text) {
  const auto documents = assess::parse_yaml("", text);
  return documents && !documents->empty() ? json_of_yaml(documents->front()) : JsonValue();
}

}  // namespace faultline::harness
