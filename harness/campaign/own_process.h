// Runs one piece of work in a forked process, because a run may crash its process.
#pragma once

#include <functional>
#include <string>

#include "base/result.h"

namespace faultline::harness {

/// Errors: io_error, with the detail of any error of `work`; internal: the process died, and the
/// detail says how ("killed by signal 6"); resource_exhausted: the process could not be started.
Result<> in_own_process(const std::function<Result<>()>& work);

}  // namespace faultline::harness
