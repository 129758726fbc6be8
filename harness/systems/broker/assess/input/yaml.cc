#include "harness/systems/broker/assess/input/yaml.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <sstream>

#include "base/text.h"
#include "harness/systems/broker/assess/input/line_formats.h"

namespace faultline::harness::assess {
namespace {

// These limits are needed because a few aliases can expand to billions of nodes or form a cycle.
constexpr std::size_t tree_bytes_max = 64 << 20;
constexpr int tree_depth_max = 64;

class TreeBuilder {
 public:
  bool is_too_large() const { return bytes_ > tree_bytes_max; }

  YamlNode build(const YAML::Node& node, int depth) {
    YamlNode built{.line = static_cast<std::size_t>(std::max(node.Mark().line, 0)) + 1};
    if (node.IsScalar()) built.text = node.Scalar();
    built.is_null = node.IsNull();
    if (node.Tag().size() > 1 && node.Tag().front() == '!') built.tag = node.Tag();
    bytes_ += built.tag.size();
    bytes_ += depth > tree_depth_max ? tree_bytes_max : sizeof(YamlNode) + built.text.size();
    if (is_too_large()) return built;

    if (node.IsMap()) add_members(built, node, depth);
    if (node.IsSequence()) {
      for (const auto& item : node) built.children.push_back(build(item, depth + 1));
    }
    return built;
  }

 private:
  // The map's own keys override the keys that "<<" merges in. Among merged keys, the first
  // occurrence wins (yaml.org/type/merge.html).
  void add_members(YamlNode& map, const YAML::Node& node, int depth) {
    std::vector<YamlNode> merged;
    for (const auto& member : node) {
      YamlNode child = build(member.second, depth + 1);
      child.key = member.first.IsScalar() ? member.first.Scalar() : "?";
      bytes_ += child.key.size();
      if (child.key != "<<") {
        map.children.push_back(std::move(child));
      } else if (member.second.IsSequence()) {
        std::ranges::move(child.children, std::back_inserter(merged));
      } else {
        merged.push_back(std::move(child));
      }
    }

    for (YamlNode& other : merged) {
      for (YamlNode& child : other.children) {
        if (!map[child.key].exists()) map.children.push_back(std::move(child));
      }
    }
  }

  std::size_t bytes_ = 0;
};

// For some inputs, the YAML library returns empty documents forever, so the number of documents is
// limited.
class DocumentCounter final : public YAML::EventHandler {
 public:
  static bool has_too_many(const std::string& text) {
    constexpr int documents_max = 10'000;
    std::istringstream input(text);
    YAML::Parser parser(input);
    DocumentCounter counter;
    for (int i = 0; i < documents_max; ++i) {
      if (!parser.HandleNextDocument(counter)) return false;
    }
    return true;
  }

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark&, YAML::anchor_t) override {}
  void OnAlias(const YAML::Mark&, YAML::anchor_t) override {}
  void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t,
                const std::string&) override {}
  void OnSequenceStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {}
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                  YAML::EmitterStyle::value) override {}
  void OnMapEnd() override {}
};

void add_statements(const YamlNode& node, const std::string& path,
                    std::vector<Statement>& statements) {
  const bool is_item = node.key.empty();
  const bool is_named_item = is_item && node["name"].exists();
  if (is_named_item && (node["value"].exists() || node["valueFrom"].exists())) {
    const char* doubt = node["value"].exists() ? "" : "takes its value from another object";
    statements.push_back({.scope = {},
                          .name = node["name"].text,
                          .value = node["value"].text,
                          .line = node.line,
                          .doubt = doubt});
    return;
  }

  // In a template that has not been rendered, {{ name }} is a map whose key is a map.
  if (node["?"].exists()) return statements.push_back({{}, path, "{{}}", node.line});

  for (const YamlNode& child : node.children) {
    // Spring puts brackets around a key that contains literal dots.
    const bool has_brackets = child.key.starts_with('[') && child.key.ends_with(']');
    const std::string key = has_brackets ? child.key.substr(1, child.key.size() - 2) : child.key;
    add_statements(child, path.empty() || key.empty() ? path + key : path + "." + key, statements);
  }

  const bool has_lines = node.text.find('\n') != std::string::npos;
  const bool is_command = is_item || node.key == "command" || node.key == "args";
  const bool is_extra_config = node.key == "extraConfig" || node.key == "config";
  const bool may_hold_assignments = has_lines || is_command || is_extra_config;
  if (node.text.find('=') != std::string::npos && may_hold_assignments) {
    std::ranges::move(assignments_in(node.text, node.line + (has_lines ? 1 : 0)),
                      std::back_inserter(statements));
  } else if (!node.text.empty()) {
    statements.push_back({{}, path, node.text.substr(0, node.text.find('\n')), node.line});
  }
}

}  // namespace

const YamlNode& YamlNode::operator[](std::string_view child_key) const {
  static const YamlNode absent;
  const auto found = std::ranges::find(children, child_key, &YamlNode::key);
  return found == children.end() ? absent : *found;
}

Result<std::vector<YamlNode>> parse_yaml(std::string_view name, std::string_view text) {
  TreeBuilder builder;
  std::vector<YamlNode> documents;
  try {
    if (DocumentCounter::has_too_many(std::string(text)))
      return problem_at(name, 0, "this is not valid YAML or JSON");
    for (const YAML::Node& document : YAML::LoadAll(std::string(text))) {
      if (!document.IsNull()) documents.push_back(builder.build(document, 0));
    }
  } catch (const YAML::Exception& error) {
    // The library's message is not shown, because it may quote the file's content.
    const bool is_template = text.find("{{") != std::string_view::npos;
    return problem_at(
        name, static_cast<std::size_t>(error.mark.line) + 1,
        is_template
            ? "this is a template, and not yet YAML. Give the output of `helm template`"
            : "this is not valid YAML or JSON. Check the indentation, quotes and brackets there");
  }

  if (builder.is_too_large())
    return problem_at(name, 0, "its aliases make it too large, or it is nested too deeply");
  return documents;
}

std::vector<Statement> all_statements(const YamlNode& node) {
  std::vector<Statement> statements;
  add_statements(node, "", statements);
  return statements;
}

Result<std::int64_t> count_in(std::string_view name, const YamlNode& node, std::int64_t absent) {
  if (!node.exists()) return absent;
  const std::optional<std::uint16_t> count = integer_value<std::uint16_t>(node.text);
  if (!count) return problem_at(name, node.line, node.key + ": expected a number of servers");
  return std::int64_t{*count};
}

}  // namespace faultline::harness::assess
