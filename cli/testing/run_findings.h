// What `run` does after the seeds of a scenario: it investigates the seed that it will show, and
// writes that seed's files. The text and the JSON are made from the result.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "cli/testing/run.h"
#include "cli/testing/run_input.h"
#include "cli/testing/run_output.h"
#include "cli/testing/run_seeds.h"
#include "cli/testing/shrink.h"
#include "harness/why/investigate.h"
#include "reports/conclusion.h"

namespace faultline::cli {

struct RunFindings {
  RunOutput output{};
  std::optional<harness::Failure> explained{};  // It is set if the shown seed has a causal chain.
  std::optional<bool> is_reproduced{};          // Whether a second run of that seed was the same.
  std::string failure_page{};                   // The report of the shown seed.
  std::string real_page{};  // The report of a real run that has nothing to show.
  std::optional<ShrunkFile> shrunk{};
  /// The folder of each report that was written, by the seed that it was written for.
  std::map<std::uint64_t, std::string> folders{};
};

/// Records in `conclusion` whether each file was written.
RunFindings findings_of(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                        reports::Conclusion& conclusion);
/// Writes the report of a seed that the terminal does not show, and adds it to `findings`.
/// Requires: --out is given, and the scenario replays.
void report_further_seed(const RunOptions& options, const RunInput& input, const RunTotals& totals,
                         const harness::SeedReport& report, RunFindings& findings,
                         reports::Conclusion& conclusion);
/// Adds the findings to the JSON of their campaign.
void add_findings(const RunFindings& findings, nlohmann::ordered_json& json);

}  // namespace faultline::cli
