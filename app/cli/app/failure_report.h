// Shrinks one failure of `faultline app`, explains it, and writes its report.
#pragma once

#include <filesystem>

#include "app/cli/app/app_result.h"

namespace faultline::cli {

struct ReportSetting {
  std::filesystem::path folder;
  std::function<bool()> is_interrupted;
  /// Prints a part of the explanation. The result is up to date at each call.
  std::function<void(const std::string& text)> print;
};

/// Saves the run as it was found, which takes no replay, and sets `scenario_file`.
void save_scenario_of(ReportedFailure& failure, const std::filesystem::path& folder);

/// `failure` is one of the result's. Requires: the test does not run in real time.
void write_report_of(ReportedFailure& failure, AppResult& result, const ReportSetting& setting);

}  // namespace faultline::cli
