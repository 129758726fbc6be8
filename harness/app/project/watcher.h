// Runs a program without faults until its draft says what it needs, reads and writes.
//
// Each run may show something that the program lacks: an address, a topic, a database or a table.
// The next run has it. Once the program subscribes, it gets input in each form that the project's
// files suggest, until its output has the ids of that input.
#pragma once

#include <functional>
#include "base/result.h"
#include "harness/app/project/draft.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Returns the test that a draft describes, without faults.
using ScenarioOfDraft = std::function<Result<Scenario>(const Draft& draft)>;

/// `sample` is a file that describes the input, or empty. What keeps a run from starting becomes a
/// note of the draft. Errors: invalid_argument if `sample` is of no use.
Result<> watch_program(const std::string& sample, const ScenarioOfDraft& scenario_of, Draft& draft);

}  // namespace faultline::harness
