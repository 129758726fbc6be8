// What a report says in words about one run of a trial.
#pragma once

#include <string>

#include "campaign/artifact.h"
#include "reports/page/summary.h"
#include "trial/trial.h"

namespace faultline::campaign {

/// The finding that the report is about; a tolerated loss if nothing fails; an empty one if there is neither.
checkers::Finding finding_to_report(const Failure& failure, const trial::RunResult& result);

reports::Summary summary_of(const Failure& failure, const trial::RunResult& result);

/// Of a run whose process died. `how`: "killed by signal 6"; `words`: what it wrote to stderr.
reports::Summary summary_of_crash(const Failure& failure, const std::string& how, const std::string& words);

}  // namespace faultline::campaign
