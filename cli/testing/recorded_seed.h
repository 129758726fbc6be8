// A seed whose first run is recorded. Usually a seed is run again if its events are needed, but a
// run of Apache Kafka costs a minute, and recording adds little to that.
#pragma once

#include <functional>
#include <string>

#include "harness/campaign/seed_report.h"
#include "harness/why/run_record.h"

namespace faultline::cli {

struct RecordedSeed {
  harness::SeedReport report;
  harness::RunRecord record;
};

/// Runs the seed in this process. Returns: the text for recorded_seed_from().
std::string run_recorded_seed(const harness::Scenario& scenario, std::uint64_t seed,
                              const harness::RunOptions& watching,
                              const std::function<void(const harness::RunResult&)>& on_result);
RecordedSeed recorded_seed_from(const std::string& text);

}  // namespace faultline::cli
