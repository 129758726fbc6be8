// `faultline recover` makes a stopped broker or ZooKeeper server the only voter of its quorum,
// after the majority is lost permanently. It explains what may be lost, and asks for confirmation.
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
