// A seed that its worker explains from its first run. The usual way is to run a failing seed again
// and record it then. A real run cannot be repeated, and a run of Apache Kafka costs a minute.
#pragma once

#include <string>

#include "harness/campaign/seed_report.h"
#include "harness/run/run.h"
#include "reports/explanation.h"
#include "reports/html/summary.h"

namespace faultline::cli {

struct ExplainedSeed {
  harness::SeedReport report;
  reports::Explanation explanation;  // It has no chain if the run has not failed.
  std::string write_error;           // Empty if the artifact was written, or none was asked for.
};

/// These carry an ExplainedSeed from the worker to its parent. Of `summary`, only the explanation
/// arrives.
std::string explained_seed_text(const harness::RunResult& result, const reports::Summary& summary,
                                const std::string& write_error);
ExplainedSeed explained_seed_from(const std::string& text);

/// Runs and records the seed in the simulator, in this process. Returns: the text for
/// explained_seed_from().
std::string run_and_explain(const harness::Scenario& scenario, std::uint64_t seed,
                            const harness::RunOptions& watching,
                            const std::function<void(const harness::RunResult&)>& on_result);

}  // namespace faultline::cli
