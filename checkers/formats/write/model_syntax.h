// Writes the operations of the built-in models in the syntax that operation_syntax.h reads.
#pragma once

#include <set>
#include <string>

#include "checkers/linearizability/models.h"

namespace faultline::formats {

/// Returns the members of an event, such as `"f":"write","value":3`. `output` is null unless the
/// event is an ok completion.
std::string event_members(const linearizability::RegisterInput& input,
                          const linearizability::RegisterOutput* output);
std::string event_members(const linearizability::MultiRegisterInput& input,
                          const linearizability::MultiRegisterOutput* output);
std::string event_members(const linearizability::KvInput& input,
                          const linearizability::KvOutput* output);
std::string event_members(const linearizability::MutexInput& input,
                          const linearizability::MutexOutput* output);
std::string event_members(const linearizability::SetInput& input,
                          const linearizability::SetOutput* output);
std::string event_members(const linearizability::QueueInput& input,
                          const linearizability::QueueOutput* output);
std::string event_members(const linearizability::LogInput& input,
                          const linearizability::LogOutput* output);
std::string event_members(const linearizability::ZnodeInput& input,
                          const linearizability::ZnodeOutput* output);

/// The values of `check --model` and `--initial`.
struct ModelSyntax {
  std::string name;
  std::string initial{};
};

using UsedKeys = std::set<linearizability::Key>;

ModelSyntax syntax_of(const linearizability::Register& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::MultiRegister& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::Kv& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::Mutex& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::Set& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::Queue& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::Stack& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::Log& model, const UsedKeys& keys);
ModelSyntax syntax_of(const linearizability::Znodes& model, const UsedKeys& keys);
/// A user's own model has no syntax, even if it is derived from a built-in one.
template <class Model>
ModelSyntax syntax_of(const Model& model, const UsedKeys& keys) = delete;

}  // namespace faultline::formats
