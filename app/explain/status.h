// Says what a run is doing, for the progress line.
#pragma once

#include <string>

#include "app/check/pending.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// Returns a text such as "waiting for missing output: 35 min of 2 h". `left` is the result of
/// pending() once the faults are over.
std::string status_of(const Run& run, const AppTrace& trace, const Expectation& expectation,
                      const std::optional<Pending>& left);

}  // namespace faultline::harness
