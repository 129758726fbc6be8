// `faultline recover`: makes a stopped broker or ZooKeeper server the only voter of its quorum,
// after the majority is lost for good. It says what may be lost, and asks first.
#pragma once

#include <string>

#include "reports/exit_code.h"

namespace faultline::cli {

struct RecoverOptions {
  std::string data;
  bool yes = false;  // Whether to skip the confirmation prompt.
  bool json = false;
};

/// Returns: ok (recovered), failed (not confirmed), usage, internal.
ExitCode recover(const RecoverOptions& options);

}  // namespace faultline::cli
