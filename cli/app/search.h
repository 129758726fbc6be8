// The search of `faultline app`: runs a plan of faults in worker processes, and adds up the runs by kind of fault.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/app/app.h"
#include "harness/campaign/seed_report.h"
#include "harness/systems/kafka/programs/fault_plan.h"

namespace faultline::cli {

/// One row of the result.
struct KindResult {
  std::string name;
  std::string what;
  std::uint64_t planned = 0;
  std::uint64_t runs = 0;  // in which a fault has struck
  std::uint64_t failures = 0;
  std::uint64_t most_duplicated = 0;             // in a run that held
  std::optional<harness::SeedReport> example{};  // the first failure
};

struct FailedRun {
  harness::Scenario scenario;
  harness::SeedReport report;
};

struct AppSearch {
  std::vector<KindResult> kinds;  // the last one is "random"
  std::optional<FailedRun> worst;
  std::uint64_t runs = 0;
  std::optional<bool> repeats;  // whether one run that was made twice gave the same hash
  bool interrupted = false;
};

AppSearch search_app(const AppOptions& options, const harness::FaultPlan& plan, std::span<const harness::AimedKind* const> kinds,
                     double seconds_left);

ExitCode exit_code_of_run(const harness::SeedReport& report);
std::uint64_t figure_of(const harness::SeedReport& report, std::string_view id);

}  // namespace faultline::cli
