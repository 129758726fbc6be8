// Runs in which a test chooses the steps, each written as the inside of a TOML table.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "catch2.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/toml_parser.h"
#include "harness/steps/driver.h"
#include "harness/systems/broker/system.h"

namespace faultline::harness::step_runs {

inline Scenario scenario_for_steps(std::string_view text,
                                   const std::vector<std::string>& settings = {}) {
  const ReadScenario read = read_scenario(kafka_system(), text, "steps", settings);
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "steps"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

inline ScenarioStep parsed_step(const std::string& kind, const std::string& arguments = "") {
  return {kind, parse_toml_value("{" + arguments + "}").value()};
}

/// Returns the findings and the omissions, one on each line.
inline std::string complaints_of(const RunResult& result) {
  std::string text;
  for (const checkers::Finding& found : result.findings)
    text += found.anomaly + ": " + to_text(found.sentence, result.history) + "\n";
  for (const Omission& omission : result.omissions) text += omission.what + "\n";
  return text;
}

/// Returns the number under `key` of each record that a step has returned.
inline std::vector<std::int64_t> numbers_of(const StepOutcome& outcome, std::string_view key) {
  return integers_in(outcome, "records", key);
}

}  // namespace faultline::harness::step_runs
