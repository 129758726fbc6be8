#include "harness/systems/zookeeper/workloads/znode_history.h"

#include <algorithm>

#include "base/text.h"

namespace faultline::harness::zk {
namespace {

using linearizability::ZnodeInput;
using linearizability::ZnodeOutput;

std::string_view top_level_of(std::string_view path) { return path.substr(0, path.find('/', 1)); }

std::string_view parent_znode_of(std::string_view path) {
  return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}

// Returns the path for which a sequential create would have asked, if one can have made `path`.
std::optional<std::string_view> without_counter(std::string_view path) {
  constexpr std::size_t digits = 10;
  if (path.size() <= digits || path.find_last_not_of("0123456789") >= path.size() - digits)
    return std::nullopt;
  return path.substr(0, path.size() - digits);
}

std::optional<ZnodeInput::Kind> linearizable_kind(const ClientStep& step) {
  if (step.is_read() && !step.sync) return std::nullopt;
  switch (step.verb) {
    case ClientStep::Verb::create: return ZnodeInput::Kind::create;
    case ClientStep::Verb::get: return ZnodeInput::Kind::get;
    case ClientStep::Verb::set: return ZnodeInput::Kind::set;
    case ClientStep::Verb::remove: return ZnodeInput::Kind::remove;
    case ClientStep::Verb::children: return ZnodeInput::Kind::children;
    case ClientStep::Verb::exists: return ZnodeInput::Kind::exists;
    default: return std::nullopt;
  }
}

std::optional<ZnodeOutput::Error> modelled_error(zookeeper::ErrorCode error) {
  switch (error) {
    case zookeeper::ErrorCode::ok: return ZnodeOutput::Error::none;
    case zookeeper::ErrorCode::no_node: return ZnodeOutput::Error::no_node;
    case zookeeper::ErrorCode::node_exists: return ZnodeOutput::Error::node_exists;
    case zookeeper::ErrorCode::not_empty: return ZnodeOutput::Error::not_empty;
    case zookeeper::ErrorCode::bad_version: return ZnodeOutput::Error::bad_version;
    default: return std::nullopt;
  }
}

}  // namespace

std::optional<std::size_t> ZnodeHistory::invoke(const ClientStep& step,
                                                const zookeeper::Request& request) {
  const std::optional<ZnodeInput::Kind> kind = linearizable_kind(step);
  if (!kind) return std::nullopt;
  if (kind == ZnodeInput::Kind::create && !step.sequential && step.path != "/" &&
      top_level_of(step.path) == step.path)
    created_.insert(step.path);

  const std::size_t operation =
      history_.invoke({*kind, step.path, number_of(request.operation.data),
                       request.operation.version, step.sequential});
  shown_[operation] = {step.path, to_string(request), !step.is_read(),
                       step.verb, step.sequential,    step.ephemeral};
  return operation;
}

void ZnodeHistory::complete(std::size_t operation, const zookeeper::Response& response) {
  using zookeeper::OpCode;
  shown_.at(operation).text += ": " + to_string(response);
  shown_.at(operation).error = response.error;
  const std::optional<ZnodeOutput::Error> error = modelled_error(response.error);
  if (!error) return history_.fail(operation);
  if (error != ZnodeOutput::Error::none) return history_.ok(operation, {.error = *error});

  const bool has_version = !is_create(response.code) && response.code != OpCode::remove;
  history_.ok(operation, {.path = response.path,
                          .data = number_of(response.data),
                          .version = has_version ? response.stat.version : -1,
                          .names = response.names});
}

void ZnodeHistory::leave_out(std::string_view path) {
  left_out_.emplace(path);
  open_parents_.emplace(parent_znode_of(path));
}

// The model's values are integers. A natural number stands for itself, and any other text gets a
// negative one.
linearizability::Value ZnodeHistory::number_of(const zookeeper::Data& data) {
  if (!data) return linearizability::nil;
  const std::string text(as_text(*data));
  const linearizability::Value number = integer_value<linearizability::Value>(text).value_or(-1);
  if (number >= 0 && std::to_string(number) == text) return number;
  return numbers_.try_emplace(text, -1 - std::ssize(numbers_)).first->second;
}

// A create that was refused has made nothing.
void ZnodeHistory::find_unmodelled_paths() {
  for (const auto& [index, one] : shown_) {
    if (!one.is_ephemeral || one.error != zookeeper::ErrorCode::ok) continue;
    open_parents_.emplace(parent_znode_of(one.path));
    if (!one.is_sequential) left_out_.insert(one.path);
  }
  for (const auto& [index, one] : shown_) {
    if (one.is_sequential && one.error == zookeeper::ErrorCode::ok &&
        open_parents_.contains(parent_znode_of(one.path)))
      numbered_.insert(one.path);
  }
}

bool ZnodeHistory::is_modelled(std::string_view path) const {
  if (!created_.contains(top_level_of(path))) return false;
  for (; path != "/"; path = parent_znode_of(path)) {
    const std::optional<std::string_view> prefix = without_counter(path);
    if (left_out_.contains(path) || (prefix && numbered_.contains(*prefix))) return false;
  }
  return true;
}

bool ZnodeHistory::is_modelled(const Shown& operation) const {
  const std::string_view path = operation.path;
  if (operation.is_sequential)
    return !open_parents_.contains(parent_znode_of(path)) && is_modelled(parent_znode_of(path));
  const bool needs_all_children = operation.verb == ClientStep::Verb::children ||
                                  operation.error == zookeeper::ErrorCode::not_empty;
  return is_modelled(path) && !(needs_all_children && open_parents_.contains(path));
}

void ZnodeHistory::check() {
  find_unmodelled_paths();
  std::vector<reports::Operation>& operations = run_.result.operations;
  bool has_result = false;
  for (const auto& [index, shown] : shown_) {
    if (run_.skips(!is_modelled(shown), "steps on znodes that the model of a tree leaves out"))
      history_.leave_out(index);
    else
      has_result = has_result || operations[index].outcome == checkers::Outcome::ok;
  }
  if (has_result) history_.check();

  for (auto& [index, shown] : shown_) {
    operations[index].text = std::move(shown.text);
    operations[index].writes = shown.writes;
    operations[index].subjects = {shown.path};
  }
}

}  // namespace faultline::harness::zk
