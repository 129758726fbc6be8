#include "zookeeper/server/memory_limit.h"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::zookeeper {

Result<> fit_defaults_to_memory(ServerConfig& config, std::int64_t limit_bytes) {
  constexpr std::int64_t limit_bytes_min = 48 << 20;
  constexpr std::int64_t program_bytes = 24 << 20;
  constexpr std::int64_t connection_bytes = 64 << 10;
  constexpr std::int64_t session_bytes = 1 << 10;
  if (limit_bytes < limit_bytes_min) {
    return Error(Errc::invalid_argument,
                 fmt::format("this server may use {} MiB of memory, but needs {} MiB. Raise the "
                             "memory limit of its container or service",
                             limit_bytes >> 20, limit_bytes_min >> 20));
  }

  const std::int64_t shared = limit_bytes - program_bytes;
  const auto lower = [](std::int64_t& budget, std::int64_t to) { budget = std::min(budget, to); };
  // A snapshot that is being written or received holds the tree once more.
  lower(config.tree_bytes_max, shared / 4);
  lower(config.watch_bytes_max, shared / 16);
  lower(config.traffic_bytes_max, shared / 8);
  lower(config.snapshot_after_bytes, shared / 16);
  lower(config.connections_max, shared / 4 / connection_bytes);
  lower(config.sessions_max, shared / 16 / session_bytes);
  return {};
}

}  // namespace faultline::zookeeper
