// Derives the defaults of a server's budgets from the memory that its process may use.
#pragma once

#include <cstdint>

#include "base/result.h"
#include "zookeeper/server/config.h"

namespace faultline::zookeeper {

/// Lowers the budgets of `config` to their shares of `limit_bytes`. Call it before the settings are
/// read, so that those win. Errors: invalid_argument, if a server cannot work in that limit.
Result<> fit_defaults_to_memory(ServerConfig& config, std::int64_t limit_bytes);

}  // namespace faultline::zookeeper
