// Describes a system call for the trace of a run, so that two runs can be compared call by call.
// The text leaves out what differs between any two runs, such as the number of a pipe.
#pragma once

#include <string>

#include "sim/process/container/container.h"
#include "sim/process/thread.h"

namespace faultline::sim::process {

/// Returns a text such as "thread 7: read(/proc/self/io) = 96, content 0x3fa2". A read that was
/// left to the kernel is carried out here, and `outcome` becomes its result.
std::string describe_call(Thread& thread, const Container& container, Outcome& outcome);

}  // namespace faultline::sim::process
