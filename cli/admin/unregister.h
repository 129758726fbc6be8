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
/// Removes the node from the quorum's voters. Returns: whether it was a voter.
client::ClientResult<bool> take_vote(const Administration& cluster, std::int32_t node);
/// Unregisters the broker. Requires: the broker is fenced. Returns: whether it was registered.
client::ClientResult<bool> forget_broker(const Administration& cluster, std::int32_t broker);

}  // namespace faultline::cli
