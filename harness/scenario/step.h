// A step of a scenario: a client's operation, an operator's action, a fault, its healing or a wait.
// harness/steps/ says what the kinds are, and performs them.
#pragma once

#include <string>

#include "harness/scenario/document.h"
#include "harness/scenario/values.h"

namespace faultline::harness {

struct ScenarioStep {
  std::string kind;  // The key `do`.
  Node arguments{};  // The table of all other keys.

  bool operator==(const ScenarioStep&) const = default;
};
/// Takes any keys besides `do`. steps/step_reader.h checks them.
void read_value(const Source& source, ScenarioStep& step);
Node node_of(const ScenarioStep& step);

/// Returns a line such as `kill node="leader of orders-0" as=k`.
std::string step_text(const ScenarioStep& step);

}  // namespace faultline::harness
