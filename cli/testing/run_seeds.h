// Runs the seeds of one scenario of `run` in worker processes, and collects their answers.
#pragma once

#include <cstdint>
#include <map>

#include "cli/common/interruption.h"
#include "cli/testing/run.h"
#include "cli/testing/run_input.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/seed_answer.h"
#include "reports/conclusion.h"

namespace faultline::cli {

/// The combined results of one scenario's seeds.
struct RunTotals {
  harness::Campaign campaign;
  double seconds = 0;
  bool interrupted = false;
  bool lacks_workers = false;  // Whether seeds are left because no process could be started.
  /// The answers that have more than a report: that of a single seed, and those of real runs.
  std::map<std::uint64_t, harness::SeedAnswer> answers{};

  const harness::SeedAnswer* answer_of(std::uint64_t seed) const {
    const auto found = answers.find(seed);
    return found == answers.end() ? nullptr : &found->second;
  }
  const harness::RunRecord* record_of(std::uint64_t seed) const {
    const harness::SeedAnswer* answer = answer_of(seed);
    return answer != nullptr && answer->record ? &*answer->record : nullptr;
  }
};

/// Runs a saved failure as it was saved, and then with its faults at other occurrences of their
/// requests. `input` becomes the first variant that fails, or else one that has all its faults. A
/// report, and any other scenario, is only run as it is.
RunTotals run_variants(const RunOptions& options, RunInput& input,
                       const Interruption& interruption);

/// Returns the conclusion of the seeds, and whether --history was written.
reports::Conclusion conclusion_of(const RunOptions& options, const RunInput& input,
                                  const RunTotals& totals);

}  // namespace faultline::cli
