// Which records of the baseline a run has to have. Pure.
//
// An input from a topic obliges the program, and so does a request that has had a success. A request that has failed or timed out
// does not, unless it has reached one of the outputs: then all of them need it. An input that has arrived in a dead-letter output
// is expected nowhere else.
#pragma once

#include <span>
#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// One application in a run, and in the baseline.
struct ComparedRuns {
  const Observation& seen;
  const Observation& baseline;
};

/// Returns: those of the inputs that have reached no output.
std::set<std::size_t> without_those_written(std::set<std::size_t> inputs, std::span<const ComparedRuns> applications);

/// `unconfirmed` has the requests without a success that have reached no output.
Excuses excuses_in(std::span<const ComparedRuns> applications, std::set<std::size_t> unconfirmed);

/// Returns: the baseline's output, without what `seen.excuses` covers.
std::vector<checkers::OutputRecord> expected_of(const Observation& seen, const Observation& baseline);

/// Its lost records are indices into expected_of(). A further dead letter is neither a duplicate nor unexpected.
checkers::OutputDifference compare_with_baseline(const Program& program, const Observation& seen, const Observation& baseline);

}  // namespace faultline::harness
