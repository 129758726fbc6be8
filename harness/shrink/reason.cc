#include "harness/shrink/reason.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/suggest.h"
#include "harness/why/explainer.h"
#include "harness/why/main_rule.h"

namespace faultline::harness {
namespace {

template <class T>
void add_once(std::vector<T>& all, T one) {
  if (std::ranges::find(all, one) == all.end()) all.push_back(std::move(one));
}

std::string list_of(const std::vector<std::string>& rules) {
  return fmt::format("{}", fmt::join(rules, ", "));
}

// Chooses the rule whose failure the shrinker must preserve; see signature_of(). Errors: not_found.
Result<std::string> choose_rule(const RunOutcome& outcome, const harness::Expect& expect,
                                const std::string& wanted) {
  if (!wanted.empty()) {
    if (outcome.has(wanted)) return wanted;
    if (outcome.failed.empty())
      return Error(Errc::not_found, "nothing fails, '" + wanted + "' neither");
    const std::vector<std::string_view> known(outcome.failed.begin(), outcome.failed.end());
    const std::string_view closest = closest_word(wanted, known);
    return Error(
        Errc::not_found,
        closest.empty()
            ? fmt::format("'{}' does not fail; what fails is {}", wanted, list_of(outcome.failed))
            : fmt::format("'{}' does not fail; did you mean '{}'?", wanted, closest));
  }

  std::vector<std::string> rules = outcome.failed;
  std::erase(rules, checkers::anomaly::vacuous);
  if (std::erase(rules, checkers::anomaly::property_not_checked) > 0 && rules.empty())
    return Error(Errc::not_found, "the command of a property has failed, so there is no verdict");
  if (std::erase(rules, checkers::anomaly::not_checked) > 0 && rules.empty())
    return Error(Errc::not_found, "the history could not be checked, so there is no verdict");
  if (rules.empty()) {
    return Error(Errc::not_found,
                 outcome.failed.empty()
                     ? "nothing fails"
                     : "the run tested nothing, and a smaller one would prove less");
  }
  return main_rule(rules, expect);
}

}  // namespace

bool RunOutcome::has(std::string_view rule) const {
  return std::ranges::find(failed, rule) != failed.end();
}

RunOutcome outcome_of(const harness::RunResult& result) {
  RunOutcome outcome{.hash = result.hash,
                     .impact = result.log.impact,
                     .has_failed_check = result.has_failed_check};
  for (const checkers::Finding& finding : result.findings) {
    add_once(outcome.failed, finding.anomaly);
    add_once(outcome.reasons, Reason{finding.anomaly, finding.variant});
  }
  return outcome;
}

RunOutcome outcome_of_run(const harness::Scenario& scenario, std::uint64_t seed) {
  std::map<std::string, std::string> injected;  // The late threads, by the id of the fault.
  const auto note = [&](const FaultSpec& fault, const std::string&) {
    injected[fault.id] = fault.thread;
  };
  RunOutcome outcome = outcome_of(harness::run_scenario(scenario, seed, {.on_injection = note}));
  for (std::size_t index = 0; index < scenario.faults.size(); ++index) {
    const std::string& id = scenario.faults[index].id;
    if (!id.empty() && !injected.contains(id)) outcome.unfired.push_back(index);
    outcome.threads.push_back(id.empty() || !injected.contains(id) ? "" : injected[id]);
  }
  return outcome;
}

RunOutcome outcome_of_crash(std::string how) {
  return {.failed = {std::string(failure::crash)}, .crash = std::move(how)};
}

bool Signature::same_reason(const RunOutcome& other) const {
  if (!other.has(rule) || other.crash != first.crash) return false;
  const auto reason = std::ranges::find(first.reasons, rule, &Reason::rule);
  return reason == first.reasons.end() || std::ranges::count(other.reasons, *reason) > 0;
}

bool Signature::matches(const RunOutcome& other) const {
  return same_reason(other) && first.has(other.failed.front());
}

bool Signature::same_impact(const RunOutcome& other) const {
  return checkers::is_loss(rule) ? std::ranges::any_of(other.failed, checkers::is_loss)
                                 : same_reason(other);
}

Result<Signature> signature_of(const RunOutcome& outcome, const harness::Expect& expect,
                               const std::string& wanted) {
  std::string rule = TRY(choose_rule(outcome, expect, wanted));
  return Signature{std::move(rule), outcome};
}

}  // namespace faultline::harness
