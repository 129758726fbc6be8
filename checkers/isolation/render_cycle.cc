#include "checkers/isolation/render_cycle.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "checkers/isolation/versions.h"
#include "checkers/labels.h"

namespace faultline::transactions {

namespace {

constexpr std::size_t steps_shown_max = 12;

// The steps to show: either all `count` steps, or only the first few and the last few.
struct Shown {
  std::size_t head;
  std::size_t tail;  // The index of the first step after the gap.
};

Shown shown_of(std::size_t count, std::size_t most) {
  if (count <= most) return {count, count};
  return {most - most / 4, count - most / 4};
}

std::string short_name(std::size_t step) { return "T" + std::to_string(step + 1); }

std::string transaction_text(const TransactionHistory& history, std::uint32_t transaction) {
  return transaction == initial_state ? std::string("the initial state")
                                      : describe(history, transaction);
}

template <class Visit>
void for_each_shown(const Cycle& cycle, std::size_t most, Visit visit) {
  const Shown shown = shown_of(cycle.steps.size(), most);
  for (std::size_t i = 0; i < cycle.steps.size(); ++i) {
    if (i == shown.head) i = shown.tail;
    if (i < cycle.steps.size()) visit(i);
  }
}

/// Returns whether `read` observed `version`: as a register's value, or as a list's last element.
bool returned(const TransactionHistory& history, const MicroOperation& read, Value version) {
  if (read.function() == Function::read_register) return read.value() == version;
  return read.function() == Function::read_list &&
         (read.count == 0 ? nil : Value(history.list_of(read).back())) == version;
}

// Returns the operation of `transaction` that wrote or read this version of the key. If there is
// none, returns the first write or read of the key. This happens, for example, when a read list
// ends with the transaction's own appends.
std::optional<std::size_t> index_of_access(const TransactionHistory& history,
                                           std::uint32_t transaction, bool writes, Key key,
                                           std::optional<Value> version) {
  const auto operations = history.operations_of(transaction);
  std::optional<std::size_t> first;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const MicroOperation& operation = operations[i];
    if (operation.key() != key || operation.is_write() != writes) continue;
    if (version &&
        (writes ? operation.value() == *version : returned(history, operation, *version)))
      return i;
    if (!first) first = i;
  }
  return first;
}

// Returns the operation of `transaction` at one end of the edge of `step`.
std::optional<std::size_t> end_of_edge(const TransactionHistory& history, const CycleStep& step,
                                       std::uint32_t transaction, bool is_source) {
  if (step.transaction == initial_state) return std::nullopt;
  const Value version = is_source ? step.value : step.newer;
  switch (step.dependency) {
    case Dependency::ww: return index_of_access(history, transaction, true, step.key, version);
    case Dependency::wr:
      return index_of_access(history, transaction, is_source, step.key, step.value);
    case Dependency::rw:
      return index_of_access(history, transaction, !is_source, step.key, version);
    case Dependency::commit:
      return index_of_access(history, transaction, true, step.key, std::nullopt);
    case Dependency::process:
    case Dependency::realtime: break;
  }
  return std::nullopt;
}

}  // namespace

std::vector<checkers::CycleNode> cycle_nodes(const TransactionHistory& history,
                                             const Cycle& cycle) {
  const std::size_t length = cycle.steps.size();
  return checkers::list_cycle(length, [&](std::size_t i) {
    const CycleStep& step = cycle.steps[i];
    checkers::CycleNode node{.name = "the initial state",
                             .dependency = std::string(to_string(step.dependency)),
                             .because = step.text};
    if (step.transaction == initial_state) return node;

    const Transaction& transaction = history.transactions[step.transaction];
    node.name = short_name(i);
    node.origin = "op " + std::to_string(transaction.source) + ", process " +
                  std::to_string(transaction.process);
    node.entered_at =
        end_of_edge(history, cycle.steps[(i + length - 1) % length], step.transaction, false);
    node.left_at = end_of_edge(history, step, step.transaction, true);
    const auto operations = history.operations_of(step.transaction);
    list_operations(node, operations.size(),
                    [&](std::size_t index) { return operation_text(history, operations[index]); });
    return node;
  });
}

std::string cycle_text(const TransactionHistory& history, const Cycle& cycle) {
  std::string text = "Let";
  for_each_shown(cycle, steps_shown_max, [&](std::size_t i) {
    text += (i == 0 ? " " : ", ") + short_name(i) + " = " +
            name_of(history, cycle.steps[i].transaction);
  });
  text += ". ";

  const Shown shown = shown_of(cycle.steps.size(), steps_shown_max);
  for_each_shown(cycle, steps_shown_max, [&](std::size_t i) {
    if (i == shown.tail && i != shown.head)
      text += "... (" + std::to_string(shown.tail - shown.head) + " more) ... ";
    const std::size_t next = i + 1 == cycle.steps.size() ? 0 : i + 1;
    text += cycle.steps[i].text + " (" + std::string(to_string(cycle.steps[i].dependency)) + ": " +
            short_name(i) + " before " + short_name(next) + "). ";
  });
  return text + "That is a cycle.";
}

nlohmann::ordered_json cycle_json(const TransactionHistory& history, const Cycle& cycle) {
  nlohmann::ordered_json steps = nlohmann::ordered_json::array();
  for (const CycleStep& step : cycle.steps) {
    nlohmann::ordered_json json{
        {"op", nullptr}, {"process", nullptr}, {"transaction", "the initial state"}};
    if (step.transaction != initial_state) {
      const Transaction& transaction = history.transactions[step.transaction];
      json = {{"op", transaction.source},
              {"process", transaction.process},
              {"transaction", name_of(history, step.transaction)}};
    }

    json["dependency"] = to_string(step.dependency);
    if (step.dependency == Dependency::commit) {
      json["key"] = history.key_name(step.key);
      json["reader"] = history.transactions[step.reader].source;
    } else if (step.dependency <= Dependency::rw && step.transaction != initial_state) {
      json["key"] = history.key_name(step.key);
      json["value"] = history.value_text(step.value);
      if (step.dependency != Dependency::wr) json["newer"] = history.value_text(step.newer);
    }
    json["because"] = step.text;
    steps.push_back(std::move(json));
  }

  return {{"anomaly", cycle.anomaly}, {"failure", cycle.failure}, {"steps", std::move(steps)}};
}

std::string cycle_dot(const TransactionHistory& history, const Cycle& cycle,
                      std::uint32_t transactions_max) {
  std::string text = "digraph cycle {\n  label=\"" + checkers::dot_label(cycle.anomaly) +
                     "\";\n  node [shape=box];\n";
  const std::size_t most = std::max<std::size_t>(transactions_max, 4);
  const Shown shown = shown_of(cycle.steps.size(), most);
  const auto node = [&](std::size_t i) {
    return i >= shown.head && i < shown.tail ? std::string("gap") : short_name(i);
  };

  for_each_shown(cycle, most, [&](std::size_t i) {
    text += "  " + short_name(i) + " [label=\"" + short_name(i) + ": " +
            checkers::dot_label(transaction_text(history, cycle.steps[i].transaction)) + "\"];\n";
  });
  if (shown.head != shown.tail) {
    text +=
        "  gap [style=dashed, label=\"" + std::to_string(shown.tail - shown.head) + " more\"];\n";
  }

  for_each_shown(cycle, most, [&](std::size_t i) {
    const CycleStep& step = cycle.steps[i];
    const std::size_t next = i + 1 == cycle.steps.size() ? 0 : i + 1;
    text += "  " + short_name(i) + " -> " + node(next) + " [label=\"" +
            std::string(to_string(step.dependency)) + "\", tooltip=\"" +
            checkers::dot_label(step.text) + "\"];\n";
  });
  if (shown.head != shown.tail) text += "  gap -> " + short_name(shown.tail) + " [style=dashed];\n";
  return text + "}\n";
}

}  // namespace faultline::transactions
