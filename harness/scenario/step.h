// A step of a scenario: a client's operation, an operator's action, a fault, its healing or a wait.
// harness/steps/ says what the kinds are, and performs them.
#pragma once

#include <string>

#include "harness/scenario/document.h"

namespace faultline::harness {

struct ScenarioStep {
  std::string kind;  // The key `do`.
  Node arguments{};  // The table of all other keys.

  bool operator==(const ScenarioStep&) const = default;
};

}  // namespace faultline::harness
