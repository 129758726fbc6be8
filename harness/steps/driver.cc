#include "harness/steps/driver.h"

#include <algorithm>
#include <array>
#include <exception>
#include <utility>

#include "base/names/printable.h"
#include "base/sort.h"
#include "harness/scenario/toml_parser.h"
#include "harness/steps/step_runner.h"

namespace faultline::harness {
namespace {

// A parsed table is sorted, and a recorded step must equal itself when it is read back.
void sort_keys_of_step(Node& node) {
  sort_range(node.entries, {}, &Node::Entry::key);
  for (Node::Entry& entry : node.entries) sort_keys_of_step(entry.value);
  for (Node& item : node.items) sort_keys_of_step(item);
}

}  // namespace

StepOutcome Driver::perform(ScenarioStep step) {
  sort_keys_of_step(step.arguments);
  if (const Result<> performed = runner_.perform(step); !performed)
    throw WrongStep(performed.error().detail);
  return steps().back().outcome.value_or(
      StepOutcome{.kind = StepOutcome::Kind::unknown, .error = "started"});
}

void Driver::fail(const std::string& text) { runner_.reject(text); }
void Driver::discard() { runner_.discard(); }
const std::vector<PerformedStep>& Driver::steps() const { return runner_.performed(); }
const Topology& Driver::topology() const { return runner_.run().topology; }
const Scenario& Driver::scenario() const { return runner_.run().scenario; }

DrivenRun drive(const Scenario& scenario, std::uint64_t seed,
                const std::function<void(Driver& driver)>& choose, RunOptions options) {
  std::optional<std::vector<PerformedStep>> steps;
  std::exception_ptr thrown;
  // The exception must not pass through the run, which ends its processes in a certain order.
  options.drive = [&](Driver& driver) {
    try {
      choose(driver);
    } catch (...) {
      thrown = std::current_exception();
      driver.discard();
    }
    steps = driver.steps();
  };
  RunResult result = run_scenario(scenario, seed, options);
  if (thrown) std::rethrow_exception(thrown);
  if (!steps) return {std::move(result), scenario, {}};
  Scenario listed = with_steps(scenario, *steps, result.omissions);
  return {std::move(result), std::move(listed), *std::move(steps)};
}

std::vector<std::string> settings_for_driver(std::string_view text,
                                             std::vector<std::string> settings) {
  const ParsedToml parsed = parse_toml(text);
  const Node* listed = parsed.root.find("step");
  if (listed == nullptr || (listed->kind == Node::Kind::array && listed->items.empty()))
    settings.insert(settings.begin(), "step=" + value_text(array_of({node_of(idle_step())})));
  return settings;
}

bool is_incomplete(const Scenario& scenario, const std::vector<Omission>& omissions) {
  const auto is_required = [](const Omission& one) { return !one.is_random && !one.was_off; };
  return !tolerates_omissions(scenario) && std::ranges::any_of(omissions, is_required);
}

// In a list, a step that hits nothing is an omission. So the list tolerates omissions, unless that
// would hide one of the driven run, and change its verdict.
bool proves_nothing(std::string_view rule) {
  return rule == checkers::anomaly::vacuous || rule == checkers::anomaly::not_checked;
}

Scenario with_steps(Scenario scenario, const std::vector<PerformedStep>& steps,
                    const std::vector<Omission>& omissions) {
  scenario.steps.clear();
  for (const PerformedStep& performed : steps) scenario.steps.push_back(performed.step);
  if (steps.empty()) scenario.steps = {idle_step()};
  if (!tolerates_omissions(scenario) && !is_incomplete(scenario, omissions))
    scenario.tolerate.emplace_back(checkers::anomaly::not_performed);
  return scenario;
}

EnumNames<StepOutcome::Kind> names_of(StepOutcome::Kind) {
  using enum StepOutcome::Kind;
  static constexpr auto names = std::to_array<std::pair<StepOutcome::Kind, std::string_view>>(
      {{done, "done"}, {failed, "failed"}, {unknown, "unknown"}});
  return names;
}

std::string outcome_text(const StepOutcome& outcome, std::size_t columns_max) {
  std::string text(name_of(outcome.kind));
  if (!outcome.error.empty()) text += ": " + printable(outcome.error);
  if (outcome.value != Node()) text += " " + value_text(outcome.value);
  if (text.size() <= columns_max) return text;
  // A cut at a space splits no character.
  return text.substr(0, text.rfind(' ', columns_max - 4)) + " ...";
}

std::string steps_text(const std::vector<PerformedStep>& steps) {
  std::string text;
  for (const auto& [step, outcome, at] : steps) {
    if (is_rejection(step)) continue;
    text += "  " + step_text(step);
    if (!outcome) text += " -> started";
    if (outcome && *outcome != StepOutcome())
      text += " -> " + outcome_text(*outcome, outcome_columns);
    text += "\n";
  }
  return text;
}

}  // namespace faultline::harness
