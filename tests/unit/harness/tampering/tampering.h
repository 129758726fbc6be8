// Tests the checkers as they test the servers: a valid history of a simulated run is changed in one
// place, saved, read back and checked with no option.
//
// Each kind of change says for itself where it applies, and whether it breaks a guarantee there. So
// the expected verdict follows from the construction, and not from another checker.
#pragma once

#include <rapidcheck.h>

#include <functional>
#include <sstream>

#include "catch2.h"
#include "checkers/clients/history_file.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "tier.h"

namespace faultline::tampering {

enum class Effect : bool { harmless, harmful };

template <class History>
struct Tamper {
  std::string name;
  Effect effect;
  /// Changes the history at this place. Returns false, without a change, if it does not apply.
  std::function<bool(History& history, std::size_t place)> apply;
};

inline checkers::HistoryFile valid_history(const harness::System& system, std::string_view scenario,
                                           std::uint64_t seed) {
  const harness::ReadScenario read = harness::read_scenario(system, scenario, "tampering");
  for (const harness::Problem& problem : read.problems) FAIL(to_string(problem, "tampering"));
  const harness::RunResult run = run_scenario(read.scenario, seed);
  REQUIRE(run.outcome == harness::RunResult::Outcome::valid);
  return checkers::read_history_file(run.history_text(), "valid").value();
}

/// Returns the first failure of the saved history, or an empty string if it is valid.
inline std::string failure_when_saved(const checkers::HistoryFile& file) {
  const auto saved = checkers::read_history_file(history_file_text(file.history()), "tampered");
  if (!saved) RC_FAIL(saved.error().detail);
  const checkers::Verdict verdict = check_history(saved->history()).value();
  if (verdict.outcome == checkers::Verdict::Outcome::unknown) RC_FAIL(verdict.reason);
  if (verdict.outcome == checkers::Verdict::Outcome::valid) return {};
  return verdict.findings.front().anomaly + ": " + to_text(verdict.findings.front().sentence);
}

/// Tries each kind of change `times` times. A History has places() and file().
template <class History>
void check_tampers(const std::vector<History>& valid, const std::vector<Tamper<History>>& tampers,
                   int times) {
  rc::detail::TestParams parameters = rc::detail::configuration().testParams;
  parameters.maxSuccess = times;
  // A rare place must not fail an unrelated change, so only the nightly tier tries fresh ones.
  if (test_tier() == "nightly") {
    parameters.maxSuccess *= 10;
  } else {
    parameters.seed = 1;
  }
  const auto any_below = [](std::size_t end) {
    return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::size_t>(0, end));
  };

  for (const Tamper<History>& tamper : tampers) {
    const auto property = [&] {
      History history = valid[any_below(valid.size())];
      const std::size_t places = history.places();
      const std::size_t first = any_below(places);
      std::size_t tried = 0;
      while (tried < places && !tamper.apply(history, (first + tried) % places)) ++tried;
      RC_PRE(tried < places);

      const std::string failure = failure_when_saved(history.file());
      if (failure.empty() == (tamper.effect == Effect::harmful))
        RC_FAIL(failure.empty() ? "missed" : failure);
    };
    const auto result = rc::detail::checkTestable(property, rc::detail::TestMetadata(), parameters);
    std::ostringstream message;
    printResultMessage(result, message);
    INFO(tamper.name << ": " << message.str());
    CHECK(result.template is<rc::detail::SuccessResult>());
  }
}

}  // namespace faultline::tampering
