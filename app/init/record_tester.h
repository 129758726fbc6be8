// Gives a program one form of record, and finds out by further runs what that has shown: whether
// the outputs are results, and whether the right member tells the records apart.
#pragma once

#include "app/init/failure_experiments.h"

namespace faultline::harness {

/// The only error of each function is cancelled.
struct RecordTester {
  Result<InputAttempt> attempt(const InputCandidate& input, const Sample& sample) const;

  /// Varies one member at a time, unless each output keeps all ids already. Returns the attempt in
  /// which most outputs keep them.
  Result<InputAttempt> with_best_id(InputAttempt first) const;

  const Stated& stated;
  const Observation& idle;  // A run without input.
  std::span<const ProjectText> texts;
  WatchedRuns& runs;
  FailureExperiments& failures;
  std::function<void(const InputCandidate&, const Sample&)> put_into_draft;
};

}  // namespace faultline::harness
