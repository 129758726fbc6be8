// `faultline unregister` removes a dead broker from any cluster. `faultline cluster remove` takes
// the same steps.
#pragma once

#include <cstdint>

#include "cli/admin/admin_command.h"

namespace faultline::cli {

struct UnregisterOptions {
  ClientOptions client;
  std::int32_t broker = -1;
  bool force = false;  // If true, the broker is unregistered even if it holds replicas.
};

ExitCode unregister_command(const UnregisterOptions& options);

/// Returns true if the node holds no replicas. Otherwise prints a message on stderr, prefixed with
/// `command`.
client::ClientResult<bool> check_drained(const Administration& cluster, std::string_view command,
                                         std::int32_t node);

}  // namespace faultline::cli
