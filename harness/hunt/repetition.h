// A library's finding beside our simulated broker may be the fault of that broker. So the hunt
// repeats it beside the real one before it blames the library.
#pragma once

#include <functional>
#include <optional>

#include "harness/hunt/strategies.h"
#include "harness/hunt/tally.h"

namespace faultline::harness {

/// The faults name their brokers, and another cluster gives those other roles. So several seeds are
/// tried.
inline constexpr std::uint64_t repetition_runs_max = 5;

/// The file for RepeatedFinding::run, in the folder of a report.
inline constexpr const char* file_of_repetition = "on-cluster.toml";

struct RepeatedFinding {
  Repetition repetition;
  std::optional<Attempt> run{};  // The run that has shown the finding, or else the first one.
};

/// Runs `failure` with the servers of `cluster`, until a run has the finding of `cause`.
RepeatedFinding repeat_on(const Scenario& cluster, const Cause& cause, const Attempt& failure,
                          unsigned jobs, const std::function<bool()>& stop);

}  // namespace faultline::harness
