// `faultline salvage`: lists the damage in the logs of a stopped broker, and gives up the damaged
// batches of the logs that are named.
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
