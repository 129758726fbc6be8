// The search of `faultline app` runs a fault plan in worker processes, and sums up the results for
// each fault kind.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/app/app.h"
#include "harness/campaign/seed_report.h"
#include "harness/programs/application/plan/fault_plan.h"

namespace faultline::cli {

/// One row of the result.
struct KindResult {
  std::string name;
  std::string what;
  bool is_chosen = false;  // If true, the verdict "held" needs a run of this kind.
  bool is_planned = false;
  std::uint64_t runs = 0;  // The number of runs in which all faults of this kind were injected.
  std::uint64_t failures = 0;
  std::uint64_t most_duplicated = 0;       // The highest duplicate count in a run that passed.
  std::uint64_t most_dead_letters = 0;     // The highest dead-letter count in a run that passed.
  std::uint64_t most_failed_requests = 0;  // The most failed requests in a run that passed.
  std::map<harness::Warning, std::uint64_t> warnings{};  // The number of runs with each warning.
  std::optional<harness::SeedReport> example{};          // The report of the first failed run.

  bool is_untried() const { return is_chosen && is_planned && runs == 0; }
};

struct FailedRun {
  harness::Scenario scenario;
  harness::SeedReport report;
};

struct AppSearch {
  /// The runs without faults. They exist only to reproduce a finding from a baseline run.
  KindResult baseline;
  std::vector<KindResult> kinds;
  std::optional<FailedRun> worst;
  std::uint64_t runs = 0;
  std::uint64_t required_runs_left = 0;
  /// The number of required runs whose fault was never triggered by a request of the program.
  std::uint64_t required_runs_missed = 0;
  std::optional<bool> is_deterministic;  // True if a run that was made twice gave the same hash.
  bool interrupted = false;
  bool has_unavoidable_standstill = false;
  /// Maps the message of each assertion to whether some run has met the assertion.
  std::map<std::string, bool> assertions{};
};

AppSearch search_app(const AppOptions& options, const harness::FaultPlan& plan,
                     std::span<const harness::FaultCategory> categories);

ExitCode exit_code_of_run(const harness::SeedReport& report);
std::uint64_t metric_of(const harness::SeedReport& report, std::string_view id);

}  // namespace faultline::cli
