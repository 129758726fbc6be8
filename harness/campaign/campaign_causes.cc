// Groups the failed seeds of a campaign by cause, for the table of its page.
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/rules.h"
#include "harness/campaign/campaign.h"
#include "harness/why/main_rule.h"

namespace faultline::harness {

// Returns nullptr if the seed has broken no rule.
const SeedReport::Example* Campaign::main_example(const SeedReport& report) const {
  if (report.examples.empty()) return nullptr;
  std::vector<std::string> broken(report.examples.size());
  std::ranges::transform(report.examples, broken.begin(), &SeedReport::Example::rule);
  return &*std::ranges::find(report.examples, main_rule(broken, scenario_.expect),
                             &SeedReport::Example::rule);
}

// Returns the finding that stands for the seed, or nothing if the seed has passed.
std::optional<SeedReport::Example> Campaign::cause_of(const SeedReport& report) const {
  if (failure_of(report)) {
    const auto [rule, text] = complaint_about(report);
    const auto example = std::ranges::find(report.examples, rule, &SeedReport::Example::rule);
    if (example != report.examples.end()) return *example;
    return SeedReport::Example{rule, text, report.crash.empty() ? rule : report.crash};
  }
  if (report.unchecked_clients && !report.has_left_fault_model()) {
    const std::string rule(checkers::anomaly::clients_not_checked);
    return SeedReport::Example{rule, report.unchecked_clients->reason, rule};
  }

  const SeedReport::Example* expected = main_example(report);
  return expected == nullptr ? std::nullopt : std::optional(*expected);
}

// The cause of the seed that is shown comes first, and the expected failures, which are one cause,
// come last.
std::vector<reports::FailureGroup> Campaign::causes(
    const std::function<std::string(const std::string&)>& command) const {
  std::vector<reports::FailureGroup> groups;
  std::map<std::optional<std::string>, std::size_t> by_symptom;
  const SeedReport* const shown = seed_to_show();
  std::size_t first = 0;
  for (const auto& [seed, report] : reports_) {
    const std::optional<SeedReport::Example> cause = cause_of(report);
    if (!cause) continue;
    const bool is_expected = !failure_of(report) && scenario_.expect.names(cause->rule);
    const auto [known, is_new] = by_symptom.try_emplace(
        is_expected ? std::nullopt : std::optional(cause->symptom), groups.size());
    if (is_new)
      groups.push_back({.rule = is_expected ? scenario_.expect.finding : cause->rule,
                        .is_expected = is_expected});
    if (&report == shown) first = known->second;

    reports::FailureGroup& group = groups[known->second];
    ++group.failures[cause->symptom];
    group.symptoms.insert(cause->symptom);
    for (const SeedReport::Example& example : report.examples)
      group.symptoms.insert(example.symptom);
    group.runs.push_back({seed, cause->rule, command(std::to_string(seed))});
  }

  if (first > 0) {
    const auto of_shown = groups.begin() + static_cast<std::ptrdiff_t>(first);
    std::rotate(groups.begin(), of_shown, of_shown + 1);
  }
  std::ranges::stable_sort(groups, {}, &reports::FailureGroup::is_expected);
  return groups;
}

}  // namespace faultline::harness
