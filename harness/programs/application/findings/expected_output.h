// Pure functions that decide which of the baseline's records a run must produce.
//
// The program must process each input from a topic, and each request that succeeded. A request that
// failed or timed out is optional, unless it has reached one of the outputs: then it must reach all
// of them. An input that has arrived in a dead-letter output is expected nowhere else.
#pragma once

#include <span>
#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// The observations of one application in a run and in the baseline.
struct ComparedRuns {
  const Observation& seen;
  const Observation& baseline;
};

/// Returns: the inputs that have reached no output.
std::set<std::size_t> without_those_written(std::set<std::size_t> inputs,
                                            std::span<const ComparedRuns> applications);

/// Collects the inputs whose output may be missing: dead letters and `unconfirmed` requests. The
/// latter did not succeed and have reached no output.
Excuses excuses_in(std::span<const ComparedRuns> applications, std::set<std::size_t> unconfirmed);

/// Returns the baseline's output, except the records that `seen.excuses` covers.
std::vector<checkers::OutputRecord> expected_of(const Observation& seen,
                                                const Observation& baseline);

/// Compares a run's output with the baseline. The result's `lost` entries are indices into
/// expected_of(). An extra dead letter counts as neither duplicated nor unexpected.
checkers::OutputDifference compare_with_baseline(const Program& program, const Observation& seen,
                                                 const Observation& baseline);

}  // namespace faultline::harness
