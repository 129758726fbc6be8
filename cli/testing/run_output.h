// The output of `run`: the verdict in the first line, then the cause, some metrics, and in the last
// line the command that repeats the run. The output fits a screen of 24 lines. With --verbose
// nothing is shortened, and the remaining details are added.
#pragma once

#include <cstdint>
#include <cstdio>
#include <string>
#include <vector>

#include "cli/testing/run.h"
#include "harness/campaign/campaign.h"
#include "harness/report/artifact.h"
#include "reports/text.h"

namespace faultline::cli {

/// Returns stderr if stdout is taken by the JSON.
std::FILE* stream_for_people(const RunOptions& options);
void print_at_once(const RunOptions& options, const std::string& text);

/// Describes the values sampled for one seed: the system's setup and the fault rates.
std::string sampled_text(const harness::Scenario& scenario, std::uint64_t seed);

/// The output after the first line.
struct RunOutput {
  std::vector<reports::Row> metrics{};
  /// The rows from Reporting::conditions(). They are shortened only to make space for a cause.
  std::vector<reports::Row> conditions{};
  std::vector<reports::Row> notes{};  // Notes contain file names, so they are never shortened.
  // The following fields describe the displayed seed. They are empty if no seed is displayed.
  std::string cause{};
  reports::Explanation explanation{};  // Its chain follows `cause`.
  std::string details{};               // The additional text for --verbose.
  bool is_real = false;                // If true, `command` does not replay the run.
  std::string command{};

  /// Sets `cause` and `details`. `failure` holds what is known about the seed of `report`.
  void show(const harness::Campaign& campaign, const harness::SeedReport& report,
            const harness::Failure& failure);
  /// Has colours if `to` should get them. It may be null.
  std::string text(std::FILE* to, bool verbose) const;
  void print(std::FILE* to, bool verbose) const;
};

}  // namespace faultline::cli
