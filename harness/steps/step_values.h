// Writes steps and reads their outcomes in C++.
//
//   const StepOutcome read = driver.perform(step("read", {{"topic", "orders"}}));
//   const std::vector<std::int64_t> values = integers_in(read, "records", "value");
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/scenario/step.h"
#include "harness/steps/performer.h"

namespace faultline::harness {

/// A key of a step or of a returned table. The value is a text, an integer, a boolean, a duration,
/// a vector of these, or a Node.
struct KeyValue {
  template <class T>
  KeyValue(std::string its_key, const T& its_value) : key(std::move(its_key)) {
    if constexpr (std::same_as<T, Node>) {
      value = its_value;
    } else if constexpr (std::convertible_to<T, std::string_view>) {
      value = node_of(std::string_view(its_value));
    } else if constexpr (std::integral<T> && !std::same_as<T, bool>) {
      value = node_of(static_cast<std::int64_t>(its_value));
    } else {
      value = node_of(its_value);
    }
  }

  std::string key;
  Node value;
};

/// A later key replaces an earlier one.
Node table_of(std::vector<KeyValue> keys);
ScenarioStep step(std::string kind, std::vector<KeyValue> keys = {});

inline bool is_done(const StepOutcome& outcome) { return outcome.kind == StepOutcome::Kind::done; }
/// Returns the integers under `key` of the outcome's value, which is one integer or an array. For
/// an array of tables, `field` is their key. The result is empty if the step has returned no such
/// key.
std::vector<std::int64_t> integers_in(const StepOutcome& outcome, std::string_view key,
                                      std::string_view field = {});

}  // namespace faultline::harness
