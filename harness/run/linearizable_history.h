// LinearizableHistory records the operations that the clients of a run perform on an object, and
// checks them for linearizability.
//
//   const std::size_t operation = history.invoke({.kind = Kind::write, .value = 3});
//   if (write(3)) history.ok(operation, {});
//
// An operation that gets neither ok() nor fail() is indefinite: it may take effect at any later
// time, or never. So a client that times out, or is killed, has nothing to record. The models are
// in checkers/linearizability/models.h.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/formats/write/model_syntax.h"
#include "checkers/linearizability/models.h"
#include "harness/run/operation_events.h"
#include "harness/run/run.h"

namespace faultline::harness {

inline constexpr checkers::RuleSet linearizable_operations{"operations on objects",
                                                           {checkers::anomaly::not_linearizable}};

template <class Model>
class LinearizableHistory {
 public:
  using Input = typename Model::Input;
  using Output = typename Model::Output;

  explicit LinearizableHistory(Run& run, Model model = {})
      : run_(run), model_(std::move(model)), shown_(run.result.operations) {}

  /// Records that the currently running client begins an operation. Returns the operation's index
  /// in the run.
  std::size_t invoke(Input input) {
    const sim::NodeId client = run_.world.current_node();
    const std::uint32_t index = begin_operation(run_);
    operations_[index] = {.process = static_cast<std::int32_t>(client.value()),
                          .invoke_index = events_++,
                          .input = std::move(input),
                          .source = index};
    return index;
  }

  void ok(std::size_t operation, Output output) {
    operations_[operation].outcome = linearizability::Outcome::ok;
    operations_[operation].output = std::move(output);
    end(operation, checkers::Outcome::ok);
  }

  /// Records that the operation certainly had no effect.
  void fail(std::size_t operation) { end(operation, checkers::Outcome::fail); }

  /// Keeps an operation that the model cannot express out of the check. The run still lists it.
  void leave_out(std::size_t operation) { operations_.erase(operation); }

  /// Call this function from Deployment::check(). A run in which no operation succeeded is vacuous.
  void check() {
    std::vector<Operation> possible;
    std::uint64_t succeeded = 0;
    for (const auto& [index, operation] : operations_) {
      reports::Operation& shown = shown_[index];
      const Output* output = operation.ok() ? &operation.output : nullptr;
      shown.text = to_text(model_.describe(operation.input, output), checkers::Names());
      shown.writes = !model_.observes(operation.input, output);
      if (shown.outcome != checkers::Outcome::fail) possible.push_back(operation);
      if (operation.ok()) ++succeeded;
    }

    add_to_history();
    if constexpr (!is_built_in) check_own_model(possible);
    run_.count(linearizable_operations, possible.size());
    count_operations(run_, operations_.size(), succeeded);
  }

 private:
  using Operation = linearizability::Operation<Input, Output>;

  // A history file can name a built-in model, and so the verdict on the history checks it.
  static constexpr bool is_built_in =
      requires(const Model& model) { formats::syntax_of(model, {}); };

  void add_to_history() {
    std::map<std::uint32_t, const Operation*> events;
    formats::UsedKeys keys;
    for (const auto& [index, operation] : operations_) {
      events[operation.invoke_index] = events[operation.completion_index] = &operation;
      if constexpr (is_built_in && requires { operation.input.key; })
        keys.insert(operation.input.key);
      if constexpr (is_built_in && requires { operation.input.accesses; }) {
        for (const auto& access : operation.input.accesses) keys.insert(access.key);
      }
    }
    events.erase(linearizability::no_event);

    checkers::ObjectHistory& object = run_.result.objects.emplace_back();
    if constexpr (is_built_in) {
      const auto [name, initial] = formats::syntax_of(model_, keys);
      object = {name, initial};
    }
    for (const auto& [event, operation] : events) {
      const bool completes = event != operation->invoke_index;
      std::string members;
      if constexpr (is_built_in)
        members = formats::event_members(
            operation->input, completes && operation->ok() ? &operation->output : nullptr);
      add_operation_event(object, run_.result, operation->source, completes, members);
    }
  }

  void check_own_model(const std::vector<Operation>& possible) {
    checkers::Names names;
    for (const Operation& operation : possible)
      names.processes[operation.process] = shown_[operation.source].lane;
    const bool is_tolerated =
        std::ranges::count(run_.scenario.tolerate, checkers::anomaly::not_linearizable) > 0;
    run_.check_within_limit(possible.size(), [&](const linearizability::Options& limits) {
      run_.report(
          to_verdict(linearizability::check(model_, possible, limits), is_tolerated, names));
    });
  }

  void end(std::size_t operation, checkers::Outcome outcome) {
    end_operation(run_, operation, outcome);
    operations_[operation].completion_index = events_++;
  }

  Run& run_;
  const Model model_;
  /// The operations, keyed by their index in `shown_`.
  std::map<std::size_t, Operation> operations_;
  std::vector<reports::Operation>& shown_;  // All operations of the run, as a page shows them.
  std::uint32_t events_ = 0;
};

}  // namespace faultline::harness
