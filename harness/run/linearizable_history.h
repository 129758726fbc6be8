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

#include "checkers/linearizability/models.h"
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
    const Time now = run_.since_begin(run_.world.now());
    const auto index = static_cast<std::uint32_t>(shown_.size());
    operations_[index] = {.process = static_cast<std::int32_t>(client.value()),
                          .invoke_index = events_++,
                          .input = std::move(input),
                          .source = index};
    shown_.push_back({.lane = run_.world.name_of(client),
                      .begin = now,
                      .end = now,
                      .outcome = checkers::Outcome::indefinite});
    return index;
  }

  void ok(std::size_t operation, Output output) {
    operations_[operation].outcome = linearizability::Outcome::ok;
    operations_[operation].output = std::move(output);
    operations_[operation].completion_index = events_++;
    end(operation, checkers::Outcome::ok);
  }

  /// Records that the operation certainly had no effect.
  void fail(std::size_t operation) { end(operation, checkers::Outcome::fail); }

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

    const linearizability::Result checked = linearizability::check(model_, possible);
    const bool is_tolerated =
        std::ranges::count(run_.scenario.tolerate, checkers::anomaly::not_linearizable) > 0;
    checkers::Verdict verdict = to_verdict(checked, is_tolerated);
    if (const std::optional<std::string> sentence = sentence_of(checked))
      verdict.findings.at(0).sentence = *sentence;
    run_.report(verdict);

    run_.count(linearizable_operations, possible.size());
    if (succeeded == 0)
      run_.report({.anomaly = std::string(checkers::anomaly::vacuous),
                   .sentence = "no operation succeeded"});
    add_metric({"operations", "operations", operations_.size()});
    add_metric({"operations_ok", "of them ok", succeeded});
  }

 private:
  using Operation = linearizability::Operation<Input, Output>;

  // Rewords a short witness with the clients' names instead of the checker's process and event
  // numbers. Returns nothing if the witness is unsuitable.
  std::optional<std::string> sentence_of(const linearizability::Result& checked) const {
    std::string stuck;
    std::string others;
    for (const linearizability::WitnessOperation& operation : checked.witness) {
      const std::string text = "'" + operation.text + "' of " + shown_[operation.source].lane;
      if (operation.stuck) stuck = text;
      if (!operation.stuck) others += (others.empty() ? "" : ", ") + text;
    }
    if (checked.outcome != checkers::Verdict::Outcome::invalid) return std::nullopt;
    if (stuck.empty() || others.empty() || checked.witness.size() > 5) return std::nullopt;
    return stuck + " is impossible in every order with " + others;
  }

  // Sums metrics with the same id, because a run may have several histories.
  void add_metric(const Metric& metric) {
    const auto known = std::ranges::find(run_.result.metrics, metric.id, &Metric::id);
    if (known == run_.result.metrics.end()) return run_.result.metrics.push_back(metric);
    known->count += metric.count;
  }

  void end(std::size_t operation, checkers::Outcome outcome) {
    shown_[operation].outcome = outcome;
    shown_[operation].end = run_.since_begin(run_.world.now());
  }

  Run& run_;
  const Model model_;
  /// The operations, keyed by their index in `shown_`.
  std::map<std::size_t, Operation> operations_;
  std::vector<reports::Operation>& shown_;  // All operations of the run, as a page shows them.
  std::uint32_t events_ = 0;
};

}  // namespace faultline::harness
