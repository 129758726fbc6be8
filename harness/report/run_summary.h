// What a report says in words about one run.
#pragma once

#include <string>

#include "harness/run/run.h"
#include "harness/why/investigate.h"
#include "reports/page/summary.h"

namespace faultline::harness {

/// The finding that the report is about; a tolerated loss if nothing fails; an empty one if there is neither.
checkers::Finding finding_to_report(const Failure& failure, const harness::RunResult& result);

reports::Summary summary_of(const Failure& failure, const harness::RunResult& result);

/// Of a run whose process died. `how`: "killed by signal 6"; `words`: what it wrote to stderr.
reports::Summary summary_of_crash(const Failure& failure, const std::string& how, const std::string& words);

}  // namespace faultline::harness
