// Copies files that a program has written out of its container.
#pragma once

#include "sim/process/container/container.h"

namespace faultline::sim::process {

/// Implements Machine::copy_out().
Result<std::size_t> copy_from_container(const Container& container, const std::string& path,
                                        const std::string& target, std::uint64_t bytes_max);

}  // namespace faultline::sim::process
