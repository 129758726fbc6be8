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

/// Returns whether the node may leave: it holds no replicas, or `force` gives them up. Names those
/// replicas on stderr, after `command`. Errors: topics are hidden from the user, also with `force`.
client::ClientResult<bool> may_remove(const Administration& cluster, std::string_view command,
                                      std::int32_t node, bool force);

}  // namespace faultline::cli
