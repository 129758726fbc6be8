// State machines with RapidCheck: it generates and shrinks the steps, and a Driver performs them.
//
//   check_machine(system, scenario, [](harness::Driver& driver) {
//     for (const ScenarioStep& next : *steps_of({step("put", {{"value", 1}}), step("kill")}))
//       RC_ASSERT(driver.perform(next).kind != StepOutcome::Kind::failed);
//   });
//
// The function may also call rc::state::check() with the driver as its system, and StepCommands.
// Examples run in this process, where a debugger can follow them, so a crash ends the test.
// This file is header-only, so only the tests that include it depend on RapidCheck.
#pragma once

// RapidCheck's templates use std::aligned_storage, which C++23 deprecates.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include <rapidcheck.h>
#include <rapidcheck/detail/TestListenerAdapter.h>
#include <rapidcheck/state.h>
#pragma GCC diagnostic pop

#include <exception>
#include <ostream>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/property/examples.h"

namespace faultline::harness {

inline void showValue(const ScenarioStep& step, std::ostream& out) { out << step_text(step); }

}  // namespace faultline::harness

namespace faultline::property {

/// One step, or a generator of steps.
struct StepChoice {
  StepChoice(harness::ScenarioStep step) : generator(rc::gen::just(std::move(step))) {}
  StepChoice(rc::Gen<harness::ScenarioStep> steps) : generator(std::move(steps)) {}

  rc::Gen<harness::ScenarioStep> generator;
};

/// Generates the steps of `choice` with a generated value for `key`.
template <class T>
rc::Gen<harness::ScenarioStep> with_key(const StepChoice& choice, std::string key,
                                        rc::Gen<T> values) {
  return rc::gen::apply(
      [key = std::move(key)](harness::ScenarioStep step, const T& value) {
        std::erase_if(step.arguments.entries, [&](const auto& one) { return one.key == key; });
        step.arguments.entries.push_back({key, harness::KeyValue(key, value).value});
        return step;
      },
      choice.generator, std::move(values));
}

/// Generates one of the choices, each as often. Requires: there is one.
inline rc::Gen<harness::ScenarioStep> one_step_of(std::vector<StepChoice> choices) {
  const auto index =
      rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::size_t>(0, choices.size()));
  return rc::gen::mapcat(index, [choices = std::move(choices)](std::size_t chosen) {
    return choices[chosen].generator;
  });
}

/// Generates lists of the choices, with up to `steps_max` steps.
inline rc::Gen<std::vector<harness::ScenarioStep>> steps_of(std::vector<StepChoice> choices,
                                                            int steps_max = 30) {
  return rc::gen::withSize([one = one_step_of(std::move(choices)), steps_max](int size) {
    return rc::gen::resize(steps_max, rc::gen::container<std::vector<harness::ScenarioStep>>(
                                          rc::gen::resize(size, one)));
  });
}

/// A command of rc::state that is one step. RapidCheck calls apply() before anything runs, so the
/// model cannot depend on outcomes. If it must, loop over steps_of().
template <class Model>
class StepCommand : public rc::state::Command<Model, harness::Driver> {
 public:
  explicit StepCommand(harness::ScenarioStep step) : step_(std::move(step)) {}

  /// Asserts what the step must return. `before` is the model without this step.
  virtual void expect(const Model& /*before*/, const harness::StepOutcome& /*outcome*/) const {}

  void run(const Model& before, harness::Driver& driver) const final {
    expect(before, driver.perform(step_));
  }
  void show(std::ostream& out) const final { showValue(step_, out); }

 protected:
  const harness::ScenarioStep step_;
};

/// Calls `machine` with a new run of `scenario` for each example. It fails if one of its RC_ASSERTs
/// does, or if the run breaks any rule. The result has the smallest example, and prints itself.
inline CheckResult check_machine(const harness::System& system, std::string_view scenario,
                                 const std::function<void(harness::Driver& driver)>& machine,
                                 const MachineOptions& options = {}) {
  using rc::detail::CaseResult;
  MachineExamples examples(system, scenario, options);
  rc::detail::TestParams params = rc::detail::configuration().testParams;
  params.maxSuccess = options.examples;
  params.seed = options.seed.value_or(params.seed);
  if (!examples.problems().empty()) return examples.result(params.seed, "");

  const auto asserting = [&](harness::Driver& driver) {
    try {
      machine(driver);
    } catch (const CaseResult& ended) {
      if (ended.type == CaseResult::Type::Discard) throw;
      if (ended.type == CaseResult::Type::Failure) driver.fail(ended.description);
    }
  };
  const auto example = [&] {
    const auto seeds = rc::gen::inRange<std::uint64_t>(1, 1'000'000);
    const std::uint64_t seed = *rc::gen::noShrink(rc::gen::resize(rc::kNominalSize, seeds));
    try {
      return examples.passes(seed, asserting);
    } catch (const rc::GenerationFailure&) {
      throw;
    } catch (const std::exception& error) {
      return examples.passes_with_exception(error.what());
    }
  };

  rc::detail::TestListenerAdapter silent;
  const rc::detail::TestResult tested =
      rc::detail::checkTestable(example, rc::detail::TestMetadata(), params, silent);
  std::ostringstream gave_up;
  if (!tested.is<rc::detail::SuccessResult>()) rc::detail::printResultMessage(tested, gave_up);
  return examples.result(params.seed, gave_up.str());
}

}  // namespace faultline::property
