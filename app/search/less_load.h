// Shrinks the clients and the requests of a run in which a check has failed.
#pragma once

#include "app/search/runner.h"
#include "app/search/summary.h"

namespace faultline::harness {

/// Returns the run with the smallest `input_limit` that was found before `stop` returned true, or
/// nothing. The same check fails in it, and does not without the faults. `load` is the number of
/// records, or of clients.
std::optional<FailedRun> with_less_load(const FailedRun& failed, std::int64_t load,
                                        const SearchRunner& runner,
                                        const std::function<bool()>& stop);

}  // namespace faultline::harness
