// One piece of work in a fork, because a run may bring its process down.
#pragma once

#include <functional>
#include <string>

#include "base/result.h"

namespace faultline::harness {

/// Errors: io_error, with the detail of any error of `work`; internal: the process died, and the detail is how ("killed by signal
/// 6"); resource_exhausted: it could not be started.
Result<> in_own_process(const std::function<Result<>()>& work);

}  // namespace faultline::harness
