#include "cli/common/process_limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/text.h"
#include "runtime/asio/processors.h"

namespace faultline::cli {

Result<std::optional<std::int64_t>> server_memory_bytes() {
  const char* const text = std::getenv(memory_variable);
  if (text == nullptr || *text == '\0') return own_cgroup_limits().memory_bytes;
  const std::optional<std::int64_t> bytes = integer_value<std::int64_t>(text);
  if (bytes && *bytes > 0) return bytes;
  return Error(Errc::invalid_argument,
               fmt::format("{}: expected a number of bytes, got '{}'", memory_variable, text));
}

void share_memory_among(std::size_t servers) {
  const std::optional<std::int64_t> limit = own_cgroup_limits().memory_bytes;
  if (!limit) return;
  const std::string share = std::to_string(static_cast<std::size_t>(*limit) / servers);
  ::setenv(memory_variable, share.c_str(), /*replace=*/0);
}

std::uint64_t memory_within_cgroup(std::uint64_t wanted, std::uint64_t processes) {
  const std::optional<std::int64_t> limit = own_cgroup_limits().memory_bytes;
  if (!limit) return wanted;
  // A quarter is left for the program and for the parent process.
  const std::uint64_t shared = static_cast<std::uint64_t>(*limit) / 4 * 3;
  return std::min(wanted, shared / std::max<std::uint64_t>(processes, 1));
}

unsigned usable_workers() {
  constexpr std::int64_t worker_bytes = 256 << 20;
  auto workers = static_cast<std::int64_t>(usable_processors());
  const CgroupLimits& limits = own_cgroup_limits();
  if (limits.memory_bytes) workers = std::min(workers, *limits.memory_bytes / worker_bytes);
  return static_cast<unsigned>(std::max<std::int64_t>(workers, 1));
}

}  // namespace faultline::cli
