// Runs one piece of work in a forked process, because a run may crash its process.
#pragma once

#include <functional>
#include <string>

#include "base/result.h"

namespace faultline::harness {

/// Errors:
/// - io_error: `work` failed. The detail is copied from its error.
/// - internal: the process died. The detail gives the cause, such as "killed by signal 6".
/// - resource_exhausted: the process could not be started.
Result<> in_own_process(const std::function<Result<>()>& work);

}  // namespace faultline::harness
