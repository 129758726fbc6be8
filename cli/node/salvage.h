// `faultline salvage` lists the damage in a stopped broker's logs, and discards the damaged batches
// of selected logs.
#pragma once

#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct SalvageOptions {
  std::string data;
  /// The names of the logs to salvage, as shown in the listing. If the list is empty, nothing is
  /// changed.
  std::vector<std::string> give_up;
  bool json = false;
};

ExitCode salvage(const SalvageOptions& options);

}  // namespace faultline::cli
