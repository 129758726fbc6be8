// Finds the names in `checks.tolerate` and `checks.forbid` that have had no effect in a run of a
// system which could not refuse them beforehand (System::applies_rule()).
#pragma once

#include "harness/run/result.h"

namespace faultline::harness {

/// Adds an omission for each. It is only a warning, because a system may report a rule that it has
/// never counted. Requires: the counts and `examined` are complete.
void report_unapplied_rules(RunResult& result);

}  // namespace faultline::harness
