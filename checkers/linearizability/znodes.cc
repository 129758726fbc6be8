// Models the data operations on ZooKeeper's tree. The rules come from Apache ZooKeeper's
// PrepRequestProcessor:
// - A delete checks that the node exists, that its version matches, and that it has no children.
//   The first failed check determines the error.
// - A create checks the parent and then the node. A sequential create appends the parent's cversion
//   to the name, as ten digits. Only creates increment that counter. A delete lowers the number of
//   children.
// - A set checks the node and then its version, and increments the version.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/linearizability/models.h"
#include "checkers/linearizability/text.h"

namespace faultline::linearizability {
namespace {

using Error = ZnodeOutput::Error;
using Tree = std::vector<Znode>;

template <class Nodes>
auto find(Nodes& tree, std::string_view path) {
  const auto node = std::lower_bound(tree.begin(), tree.end(), path,
                                     [](const Znode& a, std::string_view b) { return a.path < b; });
  return node != tree.end() && node->path == path ? node : tree.end();
}

std::string_view parent_of(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return slash == 0 || slash == std::string_view::npos ? "/" : path.substr(0, slash);
}

std::vector<std::string> children_of(const Tree& tree, std::string_view path) {
  std::vector<std::string> names;
  for (const Znode& node : tree) {
    if (node.path != "/" && parent_of(node.path) == path)
      names.push_back(node.path.substr(node.path.rfind('/') + 1));
  }
  std::sort(names.begin(), names.end());
  return names;
}

// Applies the request to `tree`, and returns the response that a server without concurrent requests
// would give.
ZnodeOutput perform(Tree& tree, const ZnodeInput& input) {
  ZnodeOutput result;
  if (input.kind == ZnodeInput::Kind::create) {
    const auto parent = find(tree, parent_of(input.path));
    if (parent == tree.end()) return {.error = Error::no_node};
    result.path =
        input.sequential ? fmt::format("{}{:010}", input.path, parent->next_sequence) : input.path;
    if (find(tree, result.path) != tree.end()) return {.error = Error::node_exists};
    ++parent->next_sequence;
    const auto iterator =
        std::lower_bound(tree.begin(), tree.end(), result.path,
                         [](const Znode& a, const std::string& b) { return a.path < b; });
    tree.insert(iterator, Znode{.path = result.path, .data = input.data});
    return result;
  }

  const auto node = find(tree, input.path);
  if (node == tree.end()) return {.error = Error::no_node};
  const bool asks_version =
      input.kind == ZnodeInput::Kind::set || input.kind == ZnodeInput::Kind::remove;
  if (asks_version && input.version != ZnodeInput::any_version && input.version != node->version)
    return {.error = Error::bad_version};

  if (input.kind == ZnodeInput::Kind::remove) {
    if (!children_of(tree, input.path).empty()) return {.error = Error::not_empty};
    tree.erase(node);
    return result;
  }

  if (input.kind == ZnodeInput::Kind::set) {
    node->data = input.data;
    ++node->version;
  }

  result.version = node->version;
  result.data = node->data;
  if (input.kind == ZnodeInput::Kind::children) result.names = children_of(tree, input.path);
  return result;
}

// Returns whether the client's result `told` is consistent with the server's response `result`.
bool agrees(const ZnodeInput& input, const ZnodeOutput& told, const ZnodeOutput& result) {
  if (told.error != result.error) return false;
  if (result.error != Error::none) return true;
  if (input.kind == ZnodeInput::Kind::create)
    return !input.sequential || told.path.empty() || told.path == result.path;
  if (input.kind == ZnodeInput::Kind::get && told.data != result.data) return false;
  if (input.kind == ZnodeInput::Kind::children) {
    std::vector<std::string> names = told.names;
    std::sort(names.begin(), names.end());
    return names == result.names;
  }
  return input.kind == ZnodeInput::Kind::remove || told.version == -1 ||
         told.version == result.version;
}

std::string_view error_text(Error error) {
  static constexpr std::string_view names[] = {"ok", "no node", "node exists", "not empty",
                                               "bad version"};
  return names[static_cast<std::size_t>(error)];
}

}  // namespace

Znodes::State Znodes::initial() const { return {Znode{.path = "/"}}; }

std::optional<Znodes::State> Znodes::apply(const State& state, const ZnodeInput& input,
                                           const ZnodeOutput* output) const {
  State next = state;
  const ZnodeOutput result = perform(next, input);
  return output == nullptr || agrees(input, *output, result) ? std::optional(std::move(next))
                                                             : std::nullopt;
}

std::uint64_t Znodes::hash(const State& state) const {
  std::uint64_t hash = state.size();
  for (const Znode& node : state) {
    hash = hash_text(node.path, mixed(static_cast<std::int64_t>(hash), node.data, node.version,
                                      node.next_sequence));
  }
  return hash;
}

bool Znodes::observes(const ZnodeInput& input, const ZnodeOutput* output) const {
  const bool changes = input.kind == ZnodeInput::Kind::create ||
                       input.kind == ZnodeInput::Kind::remove ||
                       input.kind == ZnodeInput::Kind::set;
  return !changes || (output != nullptr && output->error != Error::none);
}

std::size_t Znodes::bytes(const State& state) const {
  std::size_t bytes = state.capacity() * sizeof(Znode);
  for (const Znode& node : state) bytes += node.path.capacity();
  return bytes;
}

std::uint64_t Znodes::hash_input(const ZnodeInput& input) const {
  return hash_text(
      input.path, mixed(static_cast<int>(input.kind), input.data, input.version, input.sequential));
}

std::uint64_t Znodes::hash_output(const ZnodeOutput& output) const {
  std::uint64_t hash =
      hash_text(output.path, mixed(static_cast<int>(output.error), output.data, output.version));
  for (const std::string& name : output.names) hash = hash_text(name, hash);
  return hash;
}

Sentence Znodes::describe(const ZnodeInput& input, const ZnodeOutput* output) const {
  static constexpr std::string_view names[] = {"create", "delete", "set",
                                               "get",    "exists", "children of"};
  Sentence text = say("{} {}", names[static_cast<std::size_t>(input.kind)], input.path);
  if (input.kind == ZnodeInput::Kind::create || input.kind == ZnodeInput::Kind::set)
    text += say(" = {}", value_text(input.data));
  if (input.version != ZnodeInput::any_version)
    text += fmt::format(" at version {}", input.version);

  if (output == nullptr) return text + " -> ?";
  if (output->error != Error::none) return text + fmt::format(" -> {}", error_text(output->error));
  if (input.kind == ZnodeInput::Kind::get) text += say(" -> {}", value_text(output->data));
  if (input.kind == ZnodeInput::Kind::children)
    text += fmt::format(" -> [{}]", fmt::join(output->names, " "));
  if (input.kind == ZnodeInput::Kind::create && input.sequential) text += " -> " + output->path;
  if (output->version != -1) text += fmt::format(" (version {})", output->version);
  return text;
}

/// Adds the hash of the path's top-level node to `values`, so that each top-level subtree forms one
/// component. Returns false if the operation involves all children of the root.
bool Znodes::touched(const ZnodeOperation& operation, std::vector<std::int64_t>& values) const {
  const ZnodeInput& input = operation.input;
  const bool root = input.path == "/";
  // These operations read or count all children of the root.
  const bool uses_children = input.kind == ZnodeInput::Kind::children ||
                             input.kind == ZnodeInput::Kind::create ||
                             input.kind == ZnodeInput::Kind::remove;
  if (root && uses_children) return false;
  if (input.kind == ZnodeInput::Kind::create && input.sequential && parent_of(input.path) == "/")
    return false;

  const std::string_view top =
      std::string_view(input.path).substr(0, root ? 1 : input.path.find('/', 1));
  // Two names with the same hash are treated as one name, which only makes the witness shrink less.
  values.push_back(static_cast<std::int64_t>(hash_text(top, 0)));
  return true;
}

// A newly created node does not depend on earlier operations.
bool Znodes::settles(const ZnodeOperation& operation) const {
  const ZnodeInput& input = operation.input;
  return input.kind == ZnodeInput::Kind::create && !input.sequential &&
         operation.output.error == Error::none && input.path.size() > 1 &&
         parent_of(input.path) == "/";
}

// An operation with an unknown outcome may have failed, which changes nothing.
bool Znodes::always_possible(const ZnodeOperation& operation) const { return !operation.ok(); }

}  // namespace faultline::linearizability
