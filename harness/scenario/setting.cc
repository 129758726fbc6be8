#include "harness/scenario/setting.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/utf8.h"
#include "harness/scenario/toml_parser.h"

namespace faultline::harness {
namespace {

// The error message for a missing array item lists at most this many existing items.
constexpr std::size_t max_items_named = 8;

// One step of a dotted path: a key, and the index after it if there is one.
struct Step {
  std::string key;
  std::optional<std::size_t> index;
};

std::optional<std::vector<Step>> split_path(std::string_view path) {
  std::vector<Step> steps;
  while (!path.empty()) {
    Step step;
    if (path.front() == '"') {
      const std::size_t end = path.find('"', 1);
      if (end == std::string_view::npos) return std::nullopt;
      step.key = path.substr(1, end - 1);
      path.remove_prefix(end + 1);
    } else {
      const std::size_t end = std::min(path.find_first_of(".["), path.size());
      step.key = path.substr(0, end);
      path.remove_prefix(end);
    }
    if (step.key.empty()) return std::nullopt;

    if (path.starts_with('[')) {
      std::size_t index = 0;
      const auto [end, error] = std::from_chars(path.data() + 1, path.data() + path.size(), index);
      if (error != std::errc{} || end == path.data() + path.size() || *end != ']')
        return std::nullopt;
      step.index = index;
      path.remove_prefix(static_cast<std::size_t>(end - path.data()) + 1);
    }

    steps.push_back(std::move(step));
    if (path.empty()) return steps;
    if (path.front() != '.' || path.size() == 1) return std::nullopt;
    path.remove_prefix(1);
  }
  return std::nullopt;
}

// Removes the next key from `steps`. A key may span several steps, as "min.insync.replicas" does,
// if the table has a key with that name. Otherwise the key is the first step.
Step take_key(const Node& table, std::span<const Step>& steps) {
  std::size_t longest = 1;
  std::string key = steps.front().key;
  for (std::size_t count = 2; count <= steps.size() && !steps[count - 2].index; ++count) {
    key += "." + steps[count - 1].key;
    if (table.find(key) != nullptr) longest = count;
  }
  Step taken = steps.front();
  for (const Step& step : steps.subspan(1, longest - 1))
    taken = {taken.key + "." + step.key, step.index};
  steps = steps.subspan(longest);
  return taken;
}

// Returns a list such as "producer[0] 'writer', producer[1] 'reader'".
std::string items_of(const Node& array, const std::string& path) {
  std::string text;
  for (std::size_t i = 0; i < std::min(array.items.size(), max_items_named); ++i) {
    text += (i == 0 ? "" : ", ") + path + "[" + std::to_string(i) + "]";
    if (const Node* name = array.items[i].find("name")) text += " '" + name->text + "'";
  }
  return array.items.size() > max_items_named ? text + " and so on" : text;
}

void mark(Node& node, Position at) {
  node.at = at;
  for (Node& item : node.items) mark(item, at);
  for (Node::Entry& entry : node.entries) {
    entry.at = at;
    mark(entry.value, at);
  }
}

Node& add_entry(Node& table, const std::string& key, Position at) {
  const auto iterator = std::ranges::lower_bound(table.entries, key, {}, &Node::Entry::key);
  Node& added = table.entries.insert(iterator, Node::Entry{key, Node(), at})->value;
  added.at = at;
  return added;
}

}  // namespace

Result<> apply_setting(Node& root, std::string_view setting, std::uint32_t number) {
  const auto bad = [](const std::string& why) { return Error(Errc::invalid_argument, why); };
  const std::size_t equals = setting.find('=');
  if (equals == std::string_view::npos) return bad("expected KEY=VALUE");
  // A scenario is written as TOML, which has no other bytes.
  for (std::string_view rest = setting; !rest.empty();) {
    const std::size_t bytes = utf8_character_bytes(rest);
    if (bytes == 0) return bad("expected UTF-8");
    rest.remove_prefix(bytes);
  }
  const auto steps = split_path(setting.substr(0, equals));
  if (!steps) return bad("expected a key such as chaos.power_loss.every or producer[0].count");

  const Position at{0, number};
  Node* node = &root;
  std::string path;
  for (std::span<const Step> rest = *steps; !rest.empty();) {
    if (node->kind == Node::Kind::array)
      return bad("'" + path + "' is an array, so give an index: " + items_of(*node, path));
    if (node->kind != Node::Kind::table) {
      return bad("'" + path + "' is " + std::string(to_string(node->kind)) +
                 " and holds no other value");
    }

    const Step step = take_key(*node, rest);
    path += (path.empty() ? "" : ".") + step.key;
    Node* found = node->find(step.key);
    if (!step.index) {
      node = found != nullptr ? found : &add_entry(*node, step.key, at);
      continue;
    }

    const std::string item = path + "[" + std::to_string(*step.index) + "]";
    if (found == nullptr) return bad("there is no " + item + ", nor any other '" + path + "'");
    if (found->kind != Node::Kind::array)
      return bad("'" + path + "' is " + std::string(to_string(found->kind)) + ", not an array");
    if (*step.index >= found->items.size())
      return bad("there is no " + item + "; there are: " + items_of(*found, path));
    node = &found->items[*step.index];
    path = item;
  }

  Node value;
  value.kind = Node::Kind::text;
  value.text = setting.substr(equals + 1);
  if (std::optional<Node> parsed = parse_toml_value(value.text)) value = std::move(*parsed);
  mark(value, at);
  *node = std::move(value);
  return {};
}

}  // namespace faultline::harness
