// `faultline unregister`: takes a dead broker out of any cluster. `faultline cluster remove` takes the same steps.
#pragma once

#include <cstdint>

#include "cli/admin/admin_command.h"

namespace faultline::cli {

struct UnregisterOptions {
  ClientOptions client;
  std::int32_t broker = -1;
  bool force = false;  // although it holds replicas
};

ExitCode unregister_command(const UnregisterOptions& options);

/// Whether the node holds no replica. If it does, this says so on stderr in the name of `command`.
client::ClientResult<bool> check_drained(const Administration& cluster, std::string_view command, std::int32_t node);
/// Takes the node's vote in the quorum away. Returns: whether it had one.
client::ClientResult<bool> take_vote(const Administration& cluster, std::int32_t node);
/// Requires: the broker is fenced. Returns: whether it was registered.
client::ClientResult<bool> forget_broker(const Administration& cluster, std::int32_t broker);

}  // namespace faultline::cli
