// Sends many operations without waiting for each response. The servers then commit many writes in
// one round of the quorum, and with one sync.
#pragma once

#include <functional>
#include <span>
#include <string>

#include "runtime/env.h"
#include "zookeeper/client/client.h"

namespace faultline::zookeeper {

using ResponseHandler = std::function<Result<>(const Operation&, const Response&)>;

/// Applies the operation `code` to each path, and passes the responses to `handle`, both in the
/// order of `paths`. If no response comes for `timeout`, the next one is ConnectionLoss. Suspends.
/// Errors: the first one of `handle`. Some later operations may then have been sent already.
Result<> call_for_each(Client& client, const Clock& clock, Duration timeout, OpCode code,
                       std::span<const std::string> paths, const ResponseHandler& handle);

}  // namespace faultline::zookeeper
