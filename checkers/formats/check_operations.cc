// Passes the operations that were read to the checker of their model.
#include <algorithm>
#include <concepts>
#include <map>
#include <variant>

#include "base/check.h"
#include "checkers/formats/convert/to_operations.h"

namespace faultline::formats {

namespace {

namespace lin = linearizability;

template <class Operation>
std::span<const Operation> operations_of(const ReadOperations& read) {
  const auto* operations = std::get_if<std::vector<Operation>>(&read.operations);
  ENSURE(operations != nullptr);
  return *operations;
}

lin::Kv kv_of(const ReadOperations& read) {
  lin::Kv kv;
  for (const auto& [key, number] : read.start.by_key)
    kv.start.by_key[key] = plain_text(read.initial.of(read.keys[key]));
  return kv;
}

lin::Result check_model(const ReadOperations& read, const lin::Options& options) {
  switch (read.model) {
    case Model::register_:
      return lin::check(lin::Register{read.start}, operations_of<lin::RegisterOperation>(read),
                        options);
    case Model::multi_register:
      return lin::check(lin::MultiRegister{read.start},
                        operations_of<lin::MultiRegisterOperation>(read), options);
    case Model::kv: return lin::check(kv_of(read), operations_of<lin::KvOperation>(read), options);
    case Model::mutex:
      return lin::check(lin::Mutex{}, operations_of<lin::MutexOperation>(read), options);
    case Model::owned_mutex:
      return lin::check(lin::Mutex{.check_owner = true}, operations_of<lin::MutexOperation>(read),
                        options);
    case Model::set: return lin::check(lin::Set{}, operations_of<lin::SetOperation>(read), options);
    case Model::queue:
      return lin::check(lin::Queue{}, operations_of<lin::QueueOperation>(read), options);
    case Model::stack:
      return lin::check(lin::Stack{}, operations_of<lin::QueueOperation>(read), options);
    case Model::log: return lin::check(lin::Log{}, operations_of<lin::LogOperation>(read), options);
    case Model::znodes:
      return lin::check(lin::Znodes{}, operations_of<lin::ZnodeOperation>(read), options);
  }
  return {};
}

}  // namespace

checkers::Names names_of(const ReadOperations& read) {
  return {.keys = read.keys, .texts = read.values.texts()};
}

std::vector<std::string> unread_sets(const ReadOperations& read) {
  if (read.model != Model::set) return {};

  struct Events {
    std::uint32_t first_add = lin::no_event;  // The invocation of the first add.
    std::uint32_t last_look = 0;              // The completion of the last observation.
  };
  std::map<lin::Key, Events> sets;
  for (const lin::SetOperation& operation : operations_of<lin::SetOperation>(read)) {
    if (!operation.ok()) continue;
    using Reply = lin::SetOutput::Reply;
    Events& events = sets[operation.input.key];
    if (operation.input.kind == lin::SetInput::Kind::add && operation.output.result != Reply::no) {
      events.first_add = std::min(events.first_add, operation.invoke_index);
    } else if (operation.input.kind == lin::SetInput::Kind::read ||
               operation.output.result != Reply::not_told) {
      events.last_look = std::max(events.last_look, operation.completion_index);
    }
  }

  std::vector<std::string> names;
  for (const auto& [key, events] : sets) {
    if (events.first_add != lin::no_event && events.last_look <= events.first_add)
      names.push_back(read.keys[key]);
  }
  return names;
}

bool has_observation(const ReadOperations& read) {
  const auto observes = []<class Input>(const Input& input) {
    if constexpr (std::same_as<Input, lin::RegisterInput>) {
      return input.kind != Input::Kind::write;
    } else if constexpr (std::same_as<Input, lin::MultiRegisterInput>) {
      return !std::ranges::all_of(input.accesses, &Input::Access::write);
    } else if constexpr (std::same_as<Input, lin::KvInput>) {
      return input.kind == Input::Kind::get;
    } else if constexpr (std::same_as<Input, lin::QueueInput>) {
      return input.kind == Input::Kind::take;
    } else {
      return true;  // In the other models a write has a result too.
    }
  };
  return std::visit(
      [&](const auto& operations) {
        return std::ranges::any_of(
            operations, [&](const auto& one) { return one.ok() && observes(one.input); });
      },
      read.operations);
}

lin::Result check(const ReadOperations& read, lin::Options options) {
  options.names = names_of(read);
  return check_model(read, options);
}

}  // namespace faultline::formats
