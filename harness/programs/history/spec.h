// The tables of a scenario with system = "programs". docs/guides/testing/servers.md is their
// reference.
#pragma once

#include <string>
#include <vector>

#include "harness/programs/program.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness::programs {

struct ProgramsSpec {
  std::string
      checker;  // Names as in `faultline check --model`, or "log", with commas between them.
  std::vector<Program> programs;
};

inline void describe(Fields& fields, ProgramsSpec& spec) {
  fields.add("checker", spec.checker, {.fixed = true, .may_be_list = true});
  fields.add("program", spec.programs, fixed);
}

inline const ProgramsSpec& programs_spec_of(const Scenario& scenario) {
  return scenario.spec.as<ProgramsSpec>();
}

}  // namespace faultline::harness::programs
