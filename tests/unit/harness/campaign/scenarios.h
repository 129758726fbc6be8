// The scenarios for these tests, in the scenario file format.
#pragma once

#include <string_view>

#include "catch2.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

inline Scenario scenario_from(std::string_view text, const System& system = kafka_system()) {
  ReadScenario read = read_scenario(system, text, "run");
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "run"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

}  // namespace faultline::harness
