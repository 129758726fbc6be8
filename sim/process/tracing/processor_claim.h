// Chooses the processor to which a tracer pins itself and its programs. Linux cannot move them
// afterwards, so two tracers that began on one processor would share it while others are idle.
#pragma once

#include <sched.h>

#include <cstddef>
#include <string>

#include "sim/process/descriptor.h"

namespace faultline::sim::process {

struct ProcessorClaim {
  std::size_t processor = 0;
  Descriptor lock;  // It is empty if each allowed processor has a tracer already.
};

/// Returns `current`, unless another tracer has claimed it and an allowed one is free. A claim is a
/// lock on the processor's folder in `folders`, which every user can take and which leaves no file.
ProcessorClaim claim_processor(const cpu_set_t& allowed, std::size_t current,
                               const std::string& folders = "/sys/devices/system/cpu");

}  // namespace faultline::sim::process
