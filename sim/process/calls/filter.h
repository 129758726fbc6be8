// The seccomp filter that decides which system calls stop a thread for the supervisor. It is
// compiled from call_table.h.
#pragma once

#include <linux/filter.h>

#include <vector>

namespace faultline::sim::process {

using Filter = std::vector<sock_filter>;

/// Returns the filter, which is compiled once in each process.
const Filter& filter_for(bool has_disk);

/// Applies the filter to this process and its descendants. On failure, returns false and sets
/// errno.
bool install_filter(const Filter& filter);

}  // namespace faultline::sim::process
