#include "harness/shrink/reason.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "base/suggest.h"
#include "reports/harm_json.h"

namespace faultline::harness {
namespace {

// Later words are details: lists of nodes, the last error.
constexpr int words_of_reason = 10;

void add_once(std::vector<std::string>& all, std::string one) {
  if (std::ranges::find(all, one) == all.end()) all.push_back(std::move(one));
}

std::string on_one_line(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  return text;
}

std::string list_of(const std::vector<std::string>& rules) { return fmt::format("{}", fmt::join(rules, ", ")); }

// Errors: not_found.
Result<std::string> choose_rule(const RunOutcome& outcome, const harness::Expect& expect, const std::string& wanted) {
  if (!wanted.empty()) {
    if (outcome.has(wanted)) return wanted;
    if (outcome.failed.empty()) return Error(Errc::not_found, "nothing fails, '" + wanted + "' neither");
    const std::vector<std::string_view> known(outcome.failed.begin(), outcome.failed.end());
    const std::string_view closest = closest_word(wanted, known);
    return Error(Errc::not_found, closest.empty()
                                      ? fmt::format("'{}' does not fail; what fails is {}", wanted, list_of(outcome.failed))
                                      : fmt::format("'{}' does not fail; did you mean '{}'?", wanted, closest));
  }
  std::vector<std::string> rules = outcome.failed;
  std::erase(rules, checkers::anomaly::vacuous);
  if (rules.empty()) {
    return Error(Errc::not_found,
                 outcome.failed.empty() ? "nothing fails" : "the run tested nothing, and a smaller one would prove less");
  }
  const auto is_expected = [&](const std::string& rule) {
    return rule == expect.finding || std::ranges::find(expect.also, rule) != expect.also.end();
  };
  // A smaller run may break an invariant and lose nothing, so the loss is what has to stay.
  const auto rank = [&](const std::string& rule) { return std::pair(is_expected(rule), !checkers::is_loss(rule)); };
  const std::string& worst = *std::ranges::min_element(rules, {}, rank);
  return is_expected(worst) && outcome.has(expect.finding) ? expect.finding : worst;
}

}  // namespace

std::string reason_of(const checkers::Finding& finding) {
  if (!finding.bound.empty()) return finding.anomaly + ": " + on_one_line(finding.bound);
  std::stringstream words;
  for (const checkers::Part& part : finding.sentence.parts()) {
    if (const auto* text = std::get_if<std::string>(&part)) words << *text << ' ';
  }
  std::string reason = finding.anomaly + ":";
  int count = 0;
  for (std::string word; count < words_of_reason && words >> word;) {
    if (word.find_first_of("0123456789") != std::string::npos) continue;
    std::erase_if(word, [](unsigned char c) { return std::ispunct(c) != 0; });
    if (word.empty()) continue;
    reason += " " + word;
    ++count;
  }
  return reason;
}

bool RunOutcome::has(std::string_view rule) const { return std::ranges::find(failed, rule) != failed.end(); }

RunOutcome outcome_of(const harness::RunResult& result) {
  RunOutcome outcome{.hash = result.hash, .harm = result.log.harm};
  for (const checkers::Finding& finding : result.findings) {
    add_once(outcome.failed, finding.anomaly);
    add_once(outcome.reasons, reason_of(finding));
  }
  return outcome;
}

RunOutcome outcome_of_trial(const harness::Scenario& scenario, std::uint64_t seed) {
  return outcome_of(harness::run_scenario(scenario, seed));
}

RunOutcome outcome_of_crash(std::string how) { return {.failed = {std::string(failure::crash)}, .crash = std::move(how)}; }

std::string to_lines(const RunOutcome& outcome) {
  return fmt::format("{}\n{}\n{}", nlohmann::json(outcome.harm).dump(), fmt::join(outcome.failed, "\n"),
                     fmt::join(outcome.reasons, "\n"));
}

RunOutcome outcome_from_lines(const std::string& lines) {
  RunOutcome outcome;
  std::istringstream input(lines);
  std::string line;
  if (std::getline(input, line)) nlohmann::json::parse(line).get_to(outcome.harm);
  while (std::getline(input, line)) {
    if (!line.empty()) (line.find(':') == std::string::npos ? outcome.failed : outcome.reasons).push_back(line);
  }
  return outcome;
}

bool Signature::matches(const RunOutcome& other) const {
  if (!other.has(rule) || other.crash != first.crash || !first.has(other.failed.front())) return false;
  const auto reason = std::ranges::find_if(first.reasons, [&](const std::string& one) { return one.starts_with(rule + ":"); });
  return reason == first.reasons.end() || std::ranges::find(other.reasons, *reason) != other.reasons.end();
}

Result<Signature> signature_of(const RunOutcome& outcome, const harness::Expect& expect, const std::string& wanted) {
  std::string rule = TRY(choose_rule(outcome, expect, wanted));
  return Signature{std::move(rule), outcome};
}

}  // namespace faultline::harness
