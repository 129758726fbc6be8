#include "harness/steps/step_values.h"

#include <span>

namespace faultline::harness {

Node table_of(std::vector<KeyValue> keys) {
  Node table;
  for (KeyValue& one : keys) {
    if (table.find(one.key) == nullptr) table.entries.push_back({one.key, {}});
    *table.find(one.key) = std::move(one.value);
  }
  return table;
}

ScenarioStep step(std::string kind, std::vector<KeyValue> keys) {
  return {std::move(kind), table_of(std::move(keys))};
}

std::vector<std::int64_t> integers_in(const StepOutcome& outcome, std::string_view key,
                                      std::string_view field) {
  const Node* found = outcome.value.find(key);
  if (found == nullptr) return {};
  std::vector<std::int64_t> integers;
  for (const Node& item :
       found->kind == Node::Kind::array ? std::span(found->items) : std::span(found, 1)) {
    const Node* number = field.empty() ? &item : item.find(field);
    if (number != nullptr && number->kind == Node::Kind::integer)
      integers.push_back(number->number);
  }
  return integers;
}

}  // namespace faultline::harness
