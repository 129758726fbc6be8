// Checks the names in `checks.tolerate` and `checks.forbid`: each takes effect, or is refused.
//
// The checks are for what a user has written. Sampling and shrinking take clients out of a
// scenario, which leaves names without an effect, so check_scenario() does not make them.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/rules.h"
#include "harness/scenario/problems.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Reports each name whose rule no run of `scenario` applies, and each that cannot be forbidden.
void check_rule_names(const Scenario& scenario, Problems& problems);

/// For the profiles of a hunt, which share the user's settings. Returns the problem of the first
/// name that takes effect in none of them, or an empty string.
std::string problem_of_shared_rule_names(std::span<const Scenario> profiles);

/// Returns `scenario` without the names that check_rule_names() refuses, except that of its
/// expected finding. Its runs stay the same.
Scenario without_idle_rule_names(Scenario scenario);

struct ListedRule {
  std::string_view list;  // Such as "checks.tolerate".
  const checkers::Rule* rule;
};
/// Returns the names that are accepted only because the system cannot tell before a run whether it
/// applies them. The scenario is not changed.
std::vector<ListedRule> rules_left_to_run(Scenario& scenario);

}  // namespace faultline::harness
