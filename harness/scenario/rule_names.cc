#include "harness/scenario/rule_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "checkers/rule_needs.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

struct RuleList {
  const char* path;
  bool forbids;
  std::vector<std::string>* names;  // It is null if the system has no such list.
};

std::array<RuleList, 2> rule_lists_of(Scenario& scenario) {
  return {{{"checks.tolerate", false, &scenario.tolerate},
           {"checks.forbid", true, scenario.system->forbidden_rules(scenario)}}};
}

bool is_in_catalog(const System& system, const std::string& name) {
  return std::ranges::contains(system.catalog().rules, name, &checkers::Rule::anomaly);
}

// Returns why `name` has no effect in the list, or an empty string if it has one.
std::string why_rule_is_idle(const Scenario& scenario, const RuleList& list,
                             const std::string& name) {
  const checkers::Rule* const rule = checkers::find_rule(name);
  if (rule == nullptr) return checkers::misspelt(name);

  const bool is_anomaly = rule->severity == checkers::Severity::safety ||
                          rule->severity == checkers::Severity::liveness;
  if (list.forbids && !is_anomaly)
    return fmt::format("'{}' is no anomaly of the system, so it cannot be forbidden; remove it",
                       name);

  const System& system = *scenario.system;
  if (is_in_catalog(system, name) || system.applies_rule(scenario, *rule).value_or(true)) return {};
  return fmt::format("'{}' is never checked in this scenario: it needs {}. Add that, or remove it",
                     name, checkers::need_text(checkers::need_of(*rule)));
}

}  // namespace

void check_rule_names(const Scenario& scenario, Problems& problems) {
  Scenario copy = scenario;
  for (const RuleList& list : rule_lists_of(copy)) {
    for (std::size_t i = 0; list.names != nullptr && i < list.names->size(); ++i) {
      std::string why = why_rule_is_idle(copy, list, (*list.names)[i]);
      if (!why.empty()) problems.add(item_path(list.path, i), std::move(why));
    }
  }
}

std::string problem_of_shared_rule_names(std::span<const Scenario> profiles) {
  for (Scenario profile : profiles) {
    for (const RuleList& list : rule_lists_of(profile)) {
      if (list.names == nullptr) continue;
      for (const std::string& name : *list.names) {
        const auto takes_effect = [&](const Scenario& one) {
          return why_rule_is_idle(one, list, name).empty();
        };
        if (std::ranges::none_of(profiles, takes_effect))
          return fmt::format("{}: {}", list.path, why_rule_is_idle(profile, list, name));
      }
    }
  }
  return {};
}

std::vector<ListedRule> rules_left_to_run(Scenario& scenario) {
  const System& system = *scenario.system;
  std::vector<ListedRule> left;
  for (const RuleList& list : rule_lists_of(scenario)) {
    if (list.names == nullptr) continue;
    for (const std::string& name : *list.names) {
      const checkers::Rule* const rule = checkers::find_rule(name);
      if (rule != nullptr && !is_in_catalog(system, name) &&
          checkers::need_of(*rule) != checkers::RuleNeed::nothing &&
          !system.applies_rule(scenario, *rule).has_value())
        left.push_back({list.path, rule});
    }
  }
  return left;
}

Scenario without_idle_rule_names(Scenario scenario) {
  for (const RuleList& list : rule_lists_of(scenario)) {
    if (list.names == nullptr) continue;
    std::vector<std::string> kept = *list.names;
    std::erase_if(kept, [&](const std::string& name) {
      return checkers::find_rule(name) != nullptr && name != scenario.expect.finding &&
             !why_rule_is_idle(scenario, list, name).empty();
    });
    *list.names = std::move(kept);
  }
  return scenario;
}

}  // namespace faultline::harness
