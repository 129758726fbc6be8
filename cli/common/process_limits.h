// The memory and the processors that this process may use, which are the defaults of budgets and of
// --jobs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/result.h"

namespace faultline::cli {

/// A server uses this many bytes in place of its cgroup's limit. It is for servers that share a
/// cgroup, as those of `faultline cluster` do.
inline constexpr const char* memory_variable = "FAULTLINE_MEMORY_BYTES";

/// Returns `memory_variable`, or else the cgroups' limit, if they have one.
/// Errors: invalid_argument.
Result<std::optional<std::int64_t>> server_memory_bytes();

/// Sets `memory_variable` for the servers that this process starts, so that `servers` of them fit
/// into the cgroup. A value that the user has set stays.
void share_memory_among(std::size_t servers);

/// Returns `wanted` bytes, or less if `processes` of that size would not fit into the cgroup.
std::uint64_t memory_within_cgroup(std::uint64_t wanted, std::uint64_t processes = 1);

/// Returns how many workers the affinity mask and the cgroups allow, and at least one.
unsigned usable_workers();

}  // namespace faultline::cli
