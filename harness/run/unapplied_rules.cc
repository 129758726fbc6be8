#include "harness/run/unapplied_rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/scenario/rule_names.h"

namespace faultline::harness {
namespace {

bool has_applied_rule(const RunResult& result, const checkers::Rule& rule) {
  const auto has_counted = [&](const checkers::Examined& set) {
    return set.count > 0 && std::ranges::contains(set.rules, rule.anomaly);
  };
  return std::ranges::contains(result.counts, rule.anomaly, &checkers::AnomalyCount::anomaly) ||
         std::ranges::any_of(result.examined, has_counted) ||
         checkers::can_find(result.client_history(), rule);
}

}  // namespace

void report_unapplied_rules(RunResult& result) {
  for (const auto& [list, rule] : rules_left_to_run(result.sampled)) {
    if (has_applied_rule(result, *rule)) continue;
    result.omissions.push_back(
        {.what = fmt::format("'{}' of {} had no effect", rule->anomaly, list),
         .why = "no checker of the history has this rule, and no Run::count() has counted it",
         .is_random = true});
  }
}

}  // namespace faultline::harness
