// Makes one run of applications, and keeps what the search needs of it.
#pragma once

#include "app/search/runner.h"

namespace faultline::harness {

/// Requires: the scenario's applications can be prepared.
CheckedRun run_and_check(const Scenario& scenario, std::uint64_t seed, const KeptFiles& kept = {},
                         const OnStatus& on_status = {});

/// Makes the run again without copies of starts, and sets `diverges` and `diverges_from_copy`. If
/// the run itself has started a process cold, it is also made with the copies that it has left.
/// Requires: `kept` has the paths that the run had, because keeping files changes its end.
void check_repetition(const Scenario& scenario, std::uint64_t seed, AppRunResult& result,
                      const KeptFiles& kept, const OnStatus& on_status);

/// Returns the runner that makes real runs, in worker processes.
SearchRunner real_runner();

}  // namespace faultline::harness
