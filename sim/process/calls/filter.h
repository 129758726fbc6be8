// The seccomp filter that decides which system calls stop a thread for the supervisor. It is compiled from call_table.h.
#pragma once

#include <linux/filter.h>

#include <vector>

namespace faultline::sim::process {

using Filter = std::vector<sock_filter>;

/// Returns the filter, which is compiled once in each process.
const Filter& filter_for(bool has_disk);

/// The filter applies to this process and its descendants from now on. Returns: false, with errno, on failure.
bool install_filter(const Filter& filter);

}  // namespace faultline::sim::process
